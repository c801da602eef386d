package state

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"

	"kstate/internal/util/userfile"
)

// This file rewords the errors of encoding/json, so that they say where in a tree file the problem
// is and speak in terms of JSON rather than Go types.

// decodeError annotates a JSON decoding error with its location in the file. prefix is either empty
// or names a field, as in "field znodes: ". The result is nil if err is nil.
func (l *loader) decodeError(prefix string, err error) error {
	if err == nil {
		return nil
	}

	if userfile.IsJSONCutOff(err) {
		if l.znodeCount == 0 {
			return fmt.Errorf("%sthe file is incomplete: it ends before its first znode", prefix)
		}
		return fmt.Errorf("%sthe file is incomplete: it ends after znode %d, %s; export it again",
			prefix, l.znodeCount, l.lastPath)
	}
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		return fmt.Errorf("%sinvalid JSON at byte %d: %w", prefix, syntax.Offset, err)
	}
	return fmt.Errorf("%s%w", prefix, typeError(err))
}

// describeZnode identifies the current znode in an error message. path may be empty.
func (l *loader) describeZnode(path string) string {
	if path != "" {
		return fmt.Sprintf("znode %q (entry %d)", path, l.znodeCount+1)
	}
	return fmt.Sprintf("znode entry %d", l.znodeCount+1)
}

// typeError rewrites a JSON type error so that it doesn't mention Go types. Other errors are
// returned unchanged.
func typeError(err error) error {
	bad, ok := errors.AsType[*json.UnmarshalTypeError](err)
	if !ok {
		return err
	}
	if bad.Field == "" {
		return fmt.Errorf("it is a JSON %s, but must be an object", bad.Value)
	}
	return fmt.Errorf("field %s is a JSON %s, but must be %s", bad.Field, bad.Value, describeJSONKind(bad.Type.Kind()))
}

// describeJSONKind describes the JSON values that can be decoded into a Go value of kind k.
func describeJSONKind(k reflect.Kind) string {
	switch k {
	case reflect.String:
		return "a string"
	case reflect.Bool:
		return "true or false"
	case reflect.Int32:
		return "a 32-bit integer"
	case reflect.Int64:
		return "a 64-bit integer"
	case reflect.Slice:
		return "an array"
	}
	return "an object"
}
