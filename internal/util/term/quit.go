package term

import (
	"bytes"
	"os"

	"github.com/charmbracelet/x/term"
	"github.com/muesli/cancelreader"
)

// OnQuitKey reads keypresses from in, which must be a terminal, and calls quit on q or Ctrl-C.
// Other keys are discarded. The terminal is in raw mode until stop is called, so output lines need
// an explicit carriage return.
func OnQuitKey(in *os.File, quit func()) (stop func(), err error) {
	before, err := term.MakeRaw(in.Fd())
	if err != nil {
		return nil, err
	}
	keys, err := cancelreader.NewReader(in)
	if err != nil {
		term.Restore(in.Fd(), before)
		return nil, err
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		typed := make([]byte, 64)
		for {
			n, err := keys.Read(typed)
			if err != nil {
				return
			}
			if bytes.ContainsAny(typed[:n], "q\x03") {
				quit()
			}
		}
	}()
	return func() {
		if keys.Cancel() {
			<-done
		}
		keys.Close()
		term.Restore(in.Fd(), before)
	}, nil
}
