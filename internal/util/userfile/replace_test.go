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

func noError(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func replaceWith(path, text string) error {
	return errors.Join(CheckCreatable(path), WriteFile(path, []byte(text)))
}

func wantContent(t *testing.T, path, want string) {
	t.Helper()
	if got, err := os.ReadFile(path); err != nil || string(got) != want {
		t.Errorf("%s has %q, want %q: %v", path, got, want, err)
	}
}

func TestReplaceFollowsLinks(t *testing.T) {
	t.Chdir(t.TempDir())
	noError(t, os.MkdirAll("a/b", 0o700), os.Symlink("a/b", "dir"), os.Symlink("../file", "a/b/link"), os.Symlink("dir/link", "out"))
	for _, text := range []string{"created", "replaced"} {
		noError(t, replaceWith("out", text))
		wantContent(t, "a/file", text)
	}
	noError(t, os.Symlink("loop", "loop"))
	if replaceWith("loop", "text") == nil {
		t.Error("a loop of links was replaced")
	}
}

func TestReplaceWritesIntoPipesAndDescriptors(t *testing.T) {
	t.Chdir(t.TempDir())
	noError(t, syscall.Mkfifo("pipe", 0o600), os.WriteFile("file", []byte("old "), 0o600))
	done := make(chan error)
	go func() { done <- replaceWith("pipe", "text") }()
	wantContent(t, "pipe", "text")
	noError(t, <-done)
	if !IsSpecial("pipe") {
		t.Error("the pipe was replaced")
	}

	file, err := os.OpenFile("file", os.O_WRONLY|os.O_APPEND, 0)
	noError(t, err, replaceWith(fmt.Sprint("/dev/fd/", file.Fd()), "new"), file.Close())
	wantContent(t, "file", "old new")
}

func TestOnlyAbandonedPartialFilesAreRemoved(t *testing.T) {
	t.Chdir(t.TempDir())
	noError(t, os.WriteFile(partialPrefix+"1", []byte("half"), 0o600))
	noError(t, Replace("slow", func(io.Writer) error { return replaceWith("quick", "text") }))
	if err := Replace("quick", func(io.Writer) error { return syscall.ENOSPC }); !errors.Is(err, syscall.ENOSPC) {
		t.Errorf("a full disk gives %v", err)
	}
	wantContent(t, "quick", "text")
	if left, _ := os.ReadDir("."); len(left) != 2 {
		t.Errorf("the directory has %v", left)
	}
}

func TestALogBeginsANewLineAfterHalfALine(t *testing.T) {
	t.Chdir(t.TempDir())
	log, err := OpenLog("log")
	noError(t, err, os.WriteFile("log", []byte("half"), 0o600))
	for _, text := range []string{"o", "ne\n", "two\n"} {
		fmt.Fprint(log, text)
	}
	noError(t, log.Close())
	wantContent(t, "log", "half\none\ntwo\n")
}
