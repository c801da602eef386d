package cli

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"regexp"
	"regexp/syntax"
	"strconv"
	"strings"

	"kstate/internal/util/limit"
	"kstate/internal/util/userfile"
)

// errorText returns an error's message for the operator. The standard library's errors mention Go's
// functions and types, so their text is reworded, however deeply they are wrapped.
func errorText(err error) string { return rewordCauses(err.Error(), err) }

// rewordCauses replaces the messages of err and of the errors that it wraps within text.
func rewordCauses(text string, err error) string {
	if reworded, ok := rewordStdlibError(err); ok {
		return strings.ReplaceAll(text, err.Error(), reworded)
	}

	switch wrapper := err.(type) {
	case interface{ Unwrap() error }:
		text = rewordCauses(text, wrapper.Unwrap())
	case interface{ Unwrap() []error }:
		for _, cause := range wrapper.Unwrap() {
			text = rewordCauses(text, cause)
		}
	}
	return text
}

// rewordStdlibError returns a plain message for err itself, if it has one of the known types.
func rewordStdlibError(err error) (text string, ok bool) {
	switch e := err.(type) {
	case *fs.PathError:
		return e.Path + ": " + e.Err.Error(), true
	case *os.LinkError:
		return e.New + ": " + e.Err.Error(), true
	case *net.OpError:
		if call, ok := errors.AsType[*os.SyscallError](e.Err); ok {
			return call.Err.Error(), true
		}
		return e.Err.Error(), true
	case *strconv.NumError:
		return fmt.Sprintf("%.40q is not a valid value", e.Num), true
	case *syntax.Error:
		if e.Code == syntax.ErrInvalidPerlOp {
			return "kstate's regular expressions have no " + e.Expr, true
		}
		return fmt.Sprintf("not a regular expression (%s)", e.Code), true
	case *json.SyntaxError:
		return rewordJSONSyntaxError(e), true
	case *json.UnmarshalTypeError:
		if e.Field == "" {
			return fmt.Sprintf("it cannot be a JSON %.40s", e.Value), true
		}
		return fmt.Sprintf("field %s cannot be a JSON %.40s", e.Field, e.Value), true
	}
	return "", false
}

// These expressions match parts of encoding/json's syntax errors, such as
// "invalid character '}' looking for beginning of object key string".
var (
	// quotedChar matches the offending character with its quotes, such as '}', '\n' or '\x00'.
	quotedChar = regexp.MustCompile(`'(\\.[0-9a-f]*|.)'`)

	// quotedNonASCII matches a character such as '“'.
	quotedNonASCII = regexp.MustCompile(`^'[^[:ascii:]]'$`)

	// trailingCommaError matches the errors for [1,] and {"a":1,}.
	trailingCommaError = regexp.MustCompile(`']' looking for beginning of value|'}' looking for beginning of object key`)
)

func rewordJSONSyntaxError(err *json.SyntaxError) string {
	message := err.Error()
	char := quotedChar.FindString(message)
	switch {
	case limit.Exceeded(err):
		return (&limit.Error{Limit: limit.JSONDepth}).Error()
	case userfile.IsJSONCutOff(err):
		return "the JSON is cut off"
	case strings.HasPrefix(message, "invalid escape sequence"):
		return `JSON cannot have that after a backslash (write a backslash itself as \\)`
	case trailingCommaError.MatchString(message):
		return "JSON cannot have " + char + " there (look for a trailing comma before it)"
	case char == "','":
		return "JSON cannot have ',' there (look for a trailing comma, or a missing value)"
	case quotedNonASCII.MatchString(char):
		return `JSON cannot have a non-ASCII character there (look for a typographic quotation mark, and write " instead)`
	case char != "":
		return "JSON cannot have " + char + " there"
	}
	return message
}
