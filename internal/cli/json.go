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

// With --json, a failure must appear on standard output too, where scripts look for it. A command
// that prints JSON lines gets a last line with the error (writeJSONFailure), and so does one that has
// printed nothing. If a command has printed its one object, the error is added to that (jsonDocument).

// The values of --format that every command with --json accepts.
const (
	formatText = "text"
	formatJSON = "json"
)

var (
	jsonFlag   = boolFlag("json", "print results and errors as JSON (same as --format json or -o json)")
	formatFlag = choiceFlag("format", "FORMAT", []string{formatText, formatJSON}, "text (the default) or json")
)

// jsonFlags are --json and its hidden synonym, --format json.
var jsonFlags = flags{jsonFlag, formatFlag.hidden()}

// resolveFormat turns --format json into --json, so that commands need to check only the latter.
func (inv *invocation) resolveFormat() {
	format := inv.get(formatFlag)
	switch {
	case format == formatJSON:
		inv.enable(jsonFlag)
	case format != "" && inv.has(jsonFlag):
		inv.notify("--json conflicts with --format " + format + ": printing JSON")
	}
}

// wantsJSON reports whether a command line, which may be invalid, asks for JSON.
func wantsJSON(args []string) bool {
	return slices.Contains(beforeDoubleDash(args), "--"+jsonFlag.Name()) ||
		rawChoice(args, jsonFlag) == "true" ||
		rawChoice(args, formatFlag) == formatJSON
}

// printsJSONLines reports whether a command prints a sequence of JSON objects instead of one.
func printsJSONLines(c *cobra.Command) bool {
	streaming := []string{"watch", "replay", "history partition", "run", "topics delete"}
	return slices.Contains(streaming, commandName(c))
}

func writeJSON(w io.Writer, v any) error {
	return jsonout.NewEncoder(w, jsonout.Indented|jsonout.EscapeHTML).Encode(v)
}

// failureJSON holds the fields that describe an error in --json output.
type failureJSON struct {
	Error string    `json:"error,omitempty"`
	Code  errorCode `json:"code,omitempty"`
}

func failureOf(err error) failureJSON {
	return failureJSON{Error: errorText(err), Code: errorCodeOf(err)}
}

// failureLine is the last line of a JSON event stream that ends in an error. Besides the error, it
// has the fields that consumers expect in every event.
type failureLine struct {
	failureJSON
	Type string `json:"type"`
	At   int64  `json:"at"`
	What string `json:"what"`
}

// An alreadyInJSONError wraps an error that has already been written to the JSON output.
type alreadyInJSONError struct{ error }

func (e *alreadyInJSONError) Unwrap() error { return e.error }

// writeJSONFailure prints an error as one line of JSON, unless the output already covers it. It returns
// the error, marked so that it isn't written again.
func writeJSONFailure(w io.Writer, c *cobra.Command, err error) error {
	if isBareExitCode(err) || hasType[*alreadyInJSONError](err) {
		return err
	}

	// If this write fails, standard error still gets the message.
	encoder := jsonout.NewEncoder(w, jsonout.Compact)
	failure := failureOf(err)
	if printsJSONLines(c) {
		encoder.Encode(failureLine{failureJSON: failure, Type: "error", At: time.Now().UnixMilli(), What: failure.Error})
	} else {
		encoder.Encode(failure)
	}
	return &alreadyInJSONError{err}
}

// A jsonDocument streams a JSON object to out but holds back the closing brace. This lets kstate
// append error and code fields if the result turns out to be incomplete. The object itself may be
// too large to buffer.
type jsonDocument struct {
	mu     sync.Mutex // work that was abandoned after Ctrl-C may still be writing
	out    io.Writer
	held   []byte // the braces and newlines at the end of the data so far, not yet written to out
	closed bool
}

func (d *jsonDocument) Write(p []byte) (int, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.closed {
		return 0, io.ErrClosedPipe
	}

	// Any other character proves that the held bytes were not the end of the object.
	body := bytes.TrimRight(p, "}\n")
	if len(body) > 0 {
		if _, err := d.out.Write(d.held); err != nil {
			return 0, err
		}
		if _, err := d.out.Write(body); err != nil {
			return 0, err
		}
		d.held = d.held[:0]
	}

	d.held = append(d.held, p[len(body):]...)
	return len(p), nil
}

// finish writes the end of the object, adding the command's error to it if there is one to report.
// It returns the error that remains for the caller.
func (d *jsonDocument) finish(err error) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.closed = true

	end := d.held
	beforeBrace, objectComplete := bytes.CutSuffix(end, []byte("}\n"))
	if failure, ok := failureToAppend(err); ok && objectComplete {
		// Merge the two objects: {"a": 1} and {"error": "x"} become {"a": 1, "error": "x"}.
		var object bytes.Buffer
		writeJSON(&object, failure) // encoding two strings into a buffer can't fail
		afterBrace := bytes.TrimPrefix(object.Bytes(), []byte("{"))
		end = fmt.Appendf(nil, "%s,%s", bytes.TrimSpace(beforeBrace), afterBrace)
		err = &alreadyInJSONError{err}
	}

	if _, writeErr := d.out.Write(end); writeErr != nil {
		return errors.Join(err, writeErr)
	}
	return err
}

// failureToAppend returns the fields to add to a printed result, given the command's error. ok is
// false if there are none. Finding a problem in the cluster is not a failure.
func failureToAppend(err error) (failure failureJSON, ok bool) {
	if err == nil || hasType[*alreadyInJSONError](err) {
		return failureJSON{}, false
	}

	failure = failureOf(err)
	if !isBareExitCode(err) {
		return failure, true
	}
	if exitCodeOf(err) != exitUnknown {
		return failureJSON{}, false
	}
	failure.Error = "the answer is incomplete or uncertain; the other fields or standard error say why"
	return failure, true
}
