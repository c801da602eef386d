package cli

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"kstate/internal/util/jsonout"
)

// The values of --format that every command with --json has.
const (
	formatText = "text"
	formatJSON = "json"
)

func jsonOnlyFlag() flags {
	return boolFlag("json", "print results and errors as JSON (same as --format json)")
}

// jsonFlags is --json with its other spelling.
func jsonFlags() flags {
	format := choiceFlag("format", "FORMAT", []string{formatText, formatJSON}, "text (the default) or json")
	format[0].Hidden = true
	return slices.Concat(jsonOnlyFlag(), format)
}

// resolveFormat lets commands ask only for --json.
func (inv *invocation) resolveFormat() {
	switch format := inv.text("format"); {
	case format == formatJSON:
		inv.flagValues["json"] = []string{"true"}
	case format != "" && inv.has("json"):
		inv.notify("--json conflicts with --format " + format + ": printing JSON")
	}
}

// wantsJSON looks at a command line that may be invalid.
func wantsJSON(args []string) bool {
	return slices.Contains(beforeDoubleDash(args), "--json") || rawFlag(args, "json") == "true" || rawFlag(args, "format") == formatJSON
}

// printsJSONLines tells whether a command prints a sequence of objects instead of one.
func printsJSONLines(c *cobra.Command) bool {
	return slices.Contains([]string{"watch", "replay", "history partition", "run", "topics delete"}, commandName(c))
}

func writeJSON(w io.Writer, v any) error {
	return jsonout.NewEncoder(w, jsonout.Indented|jsonout.EscapeHTML).Encode(v)
}

// failureJSON holds the fields that describe an error in --json output.
type failureJSON struct {
	Error string    `json:"error,omitempty"`
	Code  errorCode `json:"code,omitempty"`
}

func failureOf(err error) failureJSON { return failureJSON{errorText(err), errorCodeOf(err)} }

// failureLine is the last line of a JSON event stream that ends in an error. Besides the error, it
// has the fields that consumers expect in every event.
type failureLine struct {
	failureJSON
	Type string `json:"type"`
	At   int64  `json:"at"`
	What string `json:"what"`
}

// A reportedError wraps an error that has already been written to the JSON output.
type reportedError struct{ error }

func (e *reportedError) Unwrap() error { return e.error }

// writeFailure prints an error as one line of JSON, unless the output has it already.
func writeFailure(w io.Writer, c *cobra.Command, err error) error {
	if isBareExitCode(err) || hasType[*reportedError](err) {
		return err
	}
	// If this write fails, standard error still gets the message.
	line, f := jsonout.NewEncoder(w, jsonout.Compact), failureOf(err)
	if printsJSONLines(c) {
		line.Encode(failureLine{f, "error", time.Now().UnixMilli(), f.Error})
	} else {
		line.Encode(f)
	}
	return &reportedError{err}
}

// A jsonDocument streams a JSON object to out but holds back the closing brace. This lets kstate
// append error and code fields if the result turns out to be incomplete. The object itself may be
// too large to buffer.
type jsonDocument struct {
	mu     sync.Mutex // work that was interrupted may still write
	out    io.Writer
	held   []byte
	closed bool
}

func (d *jsonDocument) Write(p []byte) (int, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.closed {
		return 0, io.ErrClosedPipe
	}
	body := bytes.TrimRight(p, "}\n")
	if len(body) > 0 {
		for _, part := range [][]byte{d.held, body} {
			if _, err := d.out.Write(part); err != nil {
				return 0, err
			}
		}
		d.held = d.held[:0]
	}
	d.held = append(d.held, p[len(body):]...)
	return len(p), nil
}

// finish ends the object. It takes and returns the result of the command.
func (d *jsonDocument) finish(err error) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.closed = true
	end := d.held
	open, complete := bytes.CutSuffix(end, []byte("}\n"))
	if f, failed := failureOfAnswer(err); complete && failed {
		var fields bytes.Buffer
		writeJSON(&fields, f) // two strings into a buffer can't fail
		end = fmt.Appendf(nil, "%s,%s", bytes.TrimSpace(open), bytes.TrimPrefix(fields.Bytes(), []byte("{")))
		err = &reportedError{err}
	}
	if _, writeErr := d.out.Write(end); writeErr != nil {
		return errors.Join(err, writeErr)
	}
	return err
}

// failureOfAnswer is what has to be added to a printed answer. Finding a problem is no failure.
func failureOfAnswer(err error) (f failureJSON, failed bool) {
	if err == nil || hasType[*reportedError](err) {
		return f, false
	}
	f = failureOf(err)
	if !isBareExitCode(err) {
		return f, true
	}
	f.Error = "the answer is incomplete or uncertain; the other fields or standard error say why"
	return f, exitCodeOf(err) == exitUnknown
}
