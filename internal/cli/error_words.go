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
)

// errorText is the text of an error without the names of Go's functions and types, which the standard
// library puts into its own errors. It finds those that are wrapped, however deep.
func errorText(err error) string {
	text := err.Error()
	var visit func(error)
	visit = func(err error) {
		if words, ok := rewordStdlibError(err); ok {
			text = strings.ReplaceAll(text, err.Error(), words)
			return
		}
		switch e := err.(type) {
		case interface{ Unwrap() error }:
			visit(e.Unwrap())
		case interface{ Unwrap() []error }:
			for _, each := range e.Unwrap() {
				visit(each)
			}
		}
	}
	visit(err)
	return text
}

var quotedChar = regexp.MustCompile(`'(\\.[0-9a-f]*|.)'`)

// quotedNonASCII matches the first byte of a multi-byte character, which encoding/json quotes as if
// it were a letter of its own.
var quotedNonASCII = regexp.MustCompile(`^'[^[:ascii:]]'$`)

// trailingCommaError matches the errors that encoding/json has for a trailing comma.
var trailingCommaError = regexp.MustCompile(`']' looking for beginning of value|'}' looking for beginning of object key`)

func rewordStdlibError(err error) (words string, ok bool) {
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
		sign := quotedChar.FindString(e.Error())
		if trailingCommaError.MatchString(e.Error()) {
			return "JSON cannot have " + sign + " there (look for a trailing comma before it)", true
		}
		if quotedNonASCII.MatchString(sign) {
			return `JSON cannot have a non-ASCII character there (look for a typographic quotation mark, and write " instead)`, true
		}
		if sign != "" {
			return "JSON cannot have " + sign + " there", true
		}
		return "the JSON is cut off", true
	case *json.UnmarshalTypeError:
		if e.Field == "" {
			return fmt.Sprintf("it cannot be a JSON %.40s", e.Value), true
		}
		return fmt.Sprintf("field %s cannot be a JSON %.40s", e.Field, e.Value), true
	}
	return "", false
}
