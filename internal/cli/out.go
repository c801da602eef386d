package cli

import (
	"fmt"
	"io"
	"os"

	"kstate/internal/ops/order"
	"kstate/internal/util/userfile"
)

// checkOut refuses an --out that cannot or must not be written, before the work for it is done.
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

// isSavedOrder does not read a pipe or a device.
func isSavedOrder(name string) bool {
	if userfile.IsSpecial(name) {
		return false
	}
	_, err := order.Open(name)
	return err == nil
}

// writeOut writes the file in --out. Ctrl-C ends it at once, and leaves the old file as it is.
func writeOut(inv *invocation, name string, write func(io.Writer) error) error {
	interruptible := func(w io.Writer) error { return doUntilInterrupted(inv, func() error { return write(w) }) }
	if name == "-" {
		return interruptible(inv.console.out)
	}
	if userfile.IsSpecial(name) { // opening a pipe waits for its reader
		return doUntilInterrupted(inv, func() error { return writeFile(name, write) })
	}
	return inv.interruptedOr(writeFile(name, interruptible))
}

// writeFile replaces a file only if everything could be written.
func writeFile(name string, write func(io.Writer) error) error {
	if err := userfile.Replace(name, write); err != nil {
		return fmt.Errorf("--out %s: %w", name, err)
	}
	return nil
}
