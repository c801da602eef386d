package main

import (
	"fmt"
	"io"
	"os"

	"kstate/internal/userfile"
)

// checkOut refuses an --out that cannot be written, before the work for it is done.
func checkOut(name string) error {
	if name == "-" {
		return nil
	}
	if info, err := os.Stat(name); err == nil && info.IsDir() {
		return fmt.Errorf("--out %s: it is a directory; give the name of a file", name)
	}
	if err := userfile.CheckCreatable(name); err != nil {
		return fmt.Errorf("--out %s: %w", name, err)
	}
	return nil
}

// writeOut writes the file in --out. Ctrl-C ends it at once, and leaves the old file as it is.
func writeOut(inv *invocation, name string, write func(io.Writer) error) error {
	interruptible := func(w io.Writer) error { return doUntilInterrupted(inv, func() error { return write(w) }) }
	if name == "-" {
		return interruptible(inv.console.out)
	}
	return inv.interruptedOr(writeFile(name, interruptible))
}

// writeFile replaces a file only if everything could be written.
func writeFile(name string, write func(io.Writer) error) error {
	file, err := userfile.CreateBeside(name)
	if err != nil {
		return fmt.Errorf("--out %s: %w", name, err)
	}
	defer os.Remove(file.Name()) // does nothing if the file was renamed
	err = write(file)
	if closing := file.Close(); err == nil {
		err = closing
	}
	if err == nil {
		err = os.Rename(file.Name(), name)
	}
	if err != nil {
		return fmt.Errorf("--out %s: %w", name, err)
	}
	return nil
}
