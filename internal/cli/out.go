package cli

import (
	"fmt"
	"io"
	"os"

	"kstate/internal/ops/order"
	"kstate/internal/util/userfile"
)

// This file writes the file in --out. The name - stands for standard output.

// checkOut returns an error if the file cannot or must not be written. Call it before the work that
// produces the contents.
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
	if isSavedOrder(name) {
		return fmt.Errorf("--out %s: kstate elect restore needs that file to undo a drain or a balance; give another name", name)
	}
	return nil
}

// isSavedOrder reports whether a file holds a replica order saved by kstate elect. It doesn't read
// a pipe or a device, which could block.
func isSavedOrder(name string) bool {
	if userfile.IsSpecial(name) {
		return false
	}
	_, err := order.Open(name)
	return err == nil
}

// writeOut calls write to produce the file. Ctrl-C ends it at once, and leaves an existing regular
// file unchanged.
func writeOut(inv *invocation, name string, write func(io.Writer) error) error {
	interruptibleWrite := func(w io.Writer) error {
		return doUntilInterrupted(inv, func() error { return write(w) })
	}

	switch {
	case name == "-":
		return interruptibleWrite(inv.console.out)
	case userfile.IsSpecial(name):
		// Opening a pipe waits for its reader, so that step must be interruptible too.
		return doUntilInterrupted(inv, func() error { return writeFile(name, write) })
	default:
		return inv.interruptedOr(writeFile(name, interruptibleWrite))
	}
}

// writeFile replaces a file only if everything could be written.
func writeFile(name string, write func(io.Writer) error) error {
	if err := userfile.Replace(name, write); err != nil {
		return fmt.Errorf("--out %s: %w", name, err)
	}
	return nil
}
