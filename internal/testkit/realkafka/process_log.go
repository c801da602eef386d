package realkafka

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"testing"
	"time"
)

const (
	// tailLines is how many lines of each log a failed test prints.
	tailLines = 40
	// tailBytes is how much of a log's end is read to find those lines.
	tailBytes = 64 << 10
)

func (p *process) hasLogged(text string) bool {
	log, _ := os.ReadFile(p.logPath) // an unreadable log counts as empty
	return bytes.Contains(log, []byte(text))
}

// awaitLog waits until the process has logged text.
func (p *process) awaitLog(t testing.TB, limit time.Duration, text string) {
	t.Helper()
	p.await(t, limit, "to log "+text, func() error {
		if !p.hasLogged(text) {
			return errors.New("the log doesn't contain it")
		}
		return nil
	})
}

// keepLog copies the log into dir.
func (p *process) keepLog(dir string) error {
	data, err := os.ReadFile(p.logPath)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(dir, filepath.Base(p.logPath)), data, 0o644)
}

// tail returns the end of the log, with a title.
func (p *process) tail() string {
	title := fmt.Sprintf("--- last %d lines of %s", tailLines, filepath.Base(p.logPath))
	if !p.running() {
		title += " (" + p.cmd.ProcessState.String() + ")"
	}
	return title + "\n" + fileTail(p.logPath)
}

// fileTail returns the last tailLines lines of a file, or the reason why it can't be read.
func fileTail(name string) string {
	f, err := os.Open(name)
	if err != nil {
		return err.Error()
	}
	defer f.Close()

	if st, err := f.Stat(); err == nil && st.Size() > tailBytes {
		if _, err := f.Seek(-tailBytes, io.SeekEnd); err != nil {
			return err.Error()
		}
	}
	data, err := io.ReadAll(f)
	if err != nil {
		return err.Error()
	}
	return lastLines(data, tailLines)
}

// lastLines returns the last n lines of data, without the final newline.
func lastLines(data []byte, n int) string {
	data = bytes.TrimRight(data, "\n")
	from := len(data)
	for ; n > 0 && from >= 0; n-- {
		from = bytes.LastIndexByte(data[:from], '\n')
	}
	return string(data[from+1:])
}
