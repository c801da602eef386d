package journal

import (
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kstate/internal/testkit/wait"
)

// fourBlockJournal returns a journal file with four blocks of one record each, and the offset at which
// each block ends.
func fourBlockJournal(t *testing.T) (content []byte, blockEnds []int) {
	disk := &fakeDisk{}
	w := mustCreate(t, Options{Path: "j", Open: disk.open})
	for i := range 4 {
		w.Input(numberedInput(i))
		wait.For(t, "a block", func() bool { return disk.blockCount() == i+1 })
		blockEnds = append(blockEnds, len(disk.content()))
	}
	w.Close()
	return disk.content(), blockEnds
}

// Wherever a file is cut off, the reader must return the records of its complete blocks, and then the
// position of the damage.
func TestTornFileIsReadUpToLastCompleteBlock(t *testing.T) {
	content, blockEnds := fourBlockJournal(t)
	path := filepath.Join(t.TempDir(), "torn")

	for size := blockEnds[0]; size <= len(content); size++ {
		mustWriteFile(t, path, content[:size])
		completeBlocks := 0
		for _, end := range blockEnds {
			if end <= size {
				completeBlocks++
			}
		}

		records, err := readAll(t, path, newestFile)

		if len(records) != completeBlocks {
			t.Fatalf("cut at %d: got %d records and the error %v, want %d records", size, len(records), err, completeBlocks)
		}
		corrupt, isCorrupt := errors.AsType[*CorruptError](err)
		isTorn := !slices.Contains(blockEnds, size)
		if isCorrupt != isTorn {
			t.Fatalf("cut at %d: got the error %v, want a CorruptError: %t", size, err, isTorn)
		}
		if !isTorn {
			continue
		}
		if want := int64(blockEnds[completeBlocks-1]); corrupt.At != want {
			t.Fatalf("cut at %d: got damage at offset %d, want %d", size, corrupt.At, want)
		}
		if corrupt.After != uint64(completeBlocks) {
			t.Fatalf("cut at %d: got damage after record %d, want %d", size, corrupt.After, completeBlocks)
		}
		if want := "cut off at its end"; !strings.Contains(err.Error(), want) {
			t.Fatalf("cut at %d: got the error %q, want one with %q", size, err, want)
		}
	}
}

func TestDamagedFileIsReadUpToDamagedBlock(t *testing.T) {
	content, blockEnds := fourBlockJournal(t)
	content[blockEnds[1]+30] ^= 0x55 // in the third block
	path := filepath.Join(t.TempDir(), "j")
	mustWriteFile(t, path, content)

	records, err := readAll(t, path, newestFile)

	if len(records) != 2 {
		t.Errorf("got %d records, want 2", len(records))
	}
	checkErrorContains(t, "Read", err, "is damaged")
}

func TestOpenRejectsNewerFormat(t *testing.T) {
	path := filepath.Join(t.TempDir(), "j")
	mustWriteFile(t, path, headerBlock(Header{Format: 9, Kstate: "v7"}))

	_, err := Open(path, newestFile)

	checkErrorContains(t, "Open", err, "format 9, written by kstate v7")
}
