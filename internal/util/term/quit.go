package term

import (
	"bytes"
	"io"
	"os"

	"github.com/charmbracelet/x/term"
	"github.com/muesli/cancelreader"
)

// OnQuitKey reads keypresses from in, which must be a terminal, and calls quit on q or Ctrl-C.
// Other keys are discarded. The terminal is in raw mode until stop is called, so output lines need
// an explicit carriage return.
func OnQuitKey(in *os.File, quit func()) (stop func(), err error) {
	savedState, err := term.MakeRaw(in.Fd())
	if err != nil {
		return nil, err
	}
	keys, err := cancelreader.NewReader(in)
	if err != nil {
		term.Restore(in.Fd(), savedState)
		return nil, err
	}

	done := make(chan struct{})
	go func() {
		defer close(done)
		readQuitKeys(keys, quit)
	}()

	stop = func() {
		if keys.Cancel() { // if the read can't be interrupted, waiting for it would block
			<-done
		}
		keys.Close()
		term.Restore(in.Fd(), savedState)
	}
	return stop, nil
}

// readQuitKeys calls quit whenever it reads q or Ctrl-C, until a read fails.
func readQuitKeys(keys io.Reader, quit func()) {
	const ctrlC = "\x03"
	typed := make([]byte, 64)
	for {
		n, err := keys.Read(typed)
		if err != nil {
			return
		}
		if bytes.ContainsAny(typed[:n], "q"+ctrlC) {
			quit()
		}
	}
}
