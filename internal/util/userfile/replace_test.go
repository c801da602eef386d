//go:build unix

package userfile

import (
	"errors"
	"fmt"
	"io"
	"os"
	"syscall"
	"testing"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// replaceWith does as a command does: it checks that path can be created, and then writes it.
func replaceWith(path, text string) error {
	return errors.Join(CheckCreatable(path), WriteFile(path, []byte(text)))
}

func checkContent(t *testing.T, path, want string) {
	t.Helper()
	if got, err := os.ReadFile(path); err != nil || string(got) != want {
		t.Errorf("reading %s: got %q, %v; want %q", path, got, err, want)
	}
}

func TestReplaceFollowsLinks(t *testing.T) {
	// Three links lead from out to a/file, which doesn't exist yet.
	t.Chdir(t.TempDir())
	must(t, os.MkdirAll("a/b", 0o700))
	must(t, os.Symlink("a/b", "dir"))
	must(t, os.Symlink("../file", "a/b/link"))
	must(t, os.Symlink("dir/link", "out"))

	for _, text := range []string{"created", "replaced"} {
		must(t, replaceWith("out", text))
		checkContent(t, "a/file", text)
	}
}

func TestReplaceRejectsLinkLoop(t *testing.T) {
	t.Chdir(t.TempDir())
	must(t, os.Symlink("loop", "loop"))

	if err := replaceWith("loop", "text"); err == nil {
		t.Error("got no error for a link to itself, want one")
	}
}

func TestReplaceWritesIntoPipe(t *testing.T) {
	t.Chdir(t.TempDir())
	must(t, syscall.Mkfifo("pipe", 0o600))

	done := make(chan error)
	go func() { done <- replaceWith("pipe", "text") }()

	checkContent(t, "pipe", "text")
	must(t, <-done)
	if !IsSpecial("pipe") {
		t.Error("the pipe was replaced by a regular file")
	}
}

func TestReplaceWritesIntoDescriptor(t *testing.T) {
	t.Chdir(t.TempDir())
	must(t, os.WriteFile("file", []byte("old "), 0o600))
	file, err := os.OpenFile("file", os.O_WRONLY|os.O_APPEND, 0)
	must(t, err)

	must(t, replaceWith(fmt.Sprint("/dev/fd/", file.Fd()), "new"))
	must(t, file.Close())

	checkContent(t, "file", "old new")
}

// Replace writes to a partial file and renames it.
func TestReplaceLeavesNoPartialFiles(t *testing.T) {
	t.Chdir(t.TempDir())

	// Two writes in one directory must not disturb each other.
	must(t, Replace("slow", func(io.Writer) error { return replaceWith("quick", "text") }))

	// A failed write keeps the old content.
	err := Replace("quick", func(io.Writer) error { return syscall.ENOSPC })
	if !errors.Is(err, syscall.ENOSPC) {
		t.Errorf("full disk: got error %v, want ENOSPC", err)
	}
	checkContent(t, "quick", "text")

	if files, _ := os.ReadDir("."); len(files) != 2 {
		t.Errorf("got files %v, want only quick and slow", files)
	}
}

// A log ends another writer's unfinished line before it appends, but doesn't break its own lines.
func TestLogStartsNewLineAfterPartialLine(t *testing.T) {
	t.Chdir(t.TempDir())
	log, err := OpenLog("log")
	must(t, err)
	must(t, os.WriteFile("log", []byte("half"), 0o600))

	for _, text := range []string{"o", "ne\n", "two\n"} {
		fmt.Fprint(log, text)
	}
	must(t, log.Close())

	checkContent(t, "log", "half\none\ntwo\n")
}
