package contexts

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"strings"

	"kstate/internal/util/userfile"
)

// formatVersion is the version of the contexts file's format. See docs/compatibility.md.
const formatVersion = 1

// A document is the top-level JSON object of a contexts file.
type document struct {
	Version  int `json:"version"`
	Contexts Set `json:"contexts"`
}

func encode(s Set) ([]byte, error) {
	data, err := json.MarshalIndent(document{formatVersion, s}, "", "  ")
	return append(data, '\n'), err
}

// isCollection matches the paths at which null stands for an empty object.
var isCollection = regexp.MustCompile(`^contexts(\..+\.flags)?$`)

// decode parses a contexts file. It is strict, because a field that is misspelt, null or given twice could
// make a read-only context writable. Its errors quote no values, which might be passwords.
func decode(data []byte) (Set, error) {
	if len(bytes.TrimSpace(data)) == 0 {
		return Set{}, nil
	}

	// Check the version first, because another version may have other fields.
	var head struct{ Version int }
	if err := json.Unmarshal(data, &head); err != nil {
		return nil, explain(data, err)
	}
	if head.Version != formatVersion {
		return nil, fmt.Errorf(`its "version" is %d, but this kstate reads version %d`, head.Version, formatVersion)
	}

	doc := document{Contexts: Set{}}
	in := json.NewDecoder(bytes.NewReader(data))
	in.DisallowUnknownFields()
	if err := in.Decode(&doc); err != nil {
		return nil, explain(data, err)
	}

	if err := userfile.CheckUniqueKeys[document](data); err != nil {
		return nil, err
	}
	if err := userfile.CheckNulls(data, isCollection.MatchString); err != nil {
		return nil, err
	}

	if err := checkNames(doc.Contexts.Names()); err != nil {
		return nil, err
	}
	if doc.Contexts == nil { // the file has "contexts": null
		return Set{}, nil
	}
	return doc.Contexts, nil
}

// checkNames rejects an invalid name, and two that differ only in case: a slip of the shift key would
// then select another cluster.
func checkNames(names []string) error {
	byLowerCase := map[string]string{}
	for _, name := range names {
		if err := CheckName(name); err != nil {
			return err
		}

		lower := strings.ToLower(name)
		if other, taken := byLowerCase[lower]; taken {
			return fmt.Errorf("the names %q and %q differ only in case", other, name)
		}
		byLowerCase[lower] = name
	}
	return nil
}

// explain rewrites an error of encoding/json for the operator, without the names of Go types.
func explain(data []byte, err error) error {
	if _, ok := errors.AsType[*json.SyntaxError](err); ok {
		return userfile.LocateJSONError(data, err)
	}
	if e, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		if e.Field == "" {
			return errors.New(`it must be an object with "version" and "contexts"`)
		}
		return fmt.Errorf("line %d: %s must be %s", lineAt(data, e.Offset), strings.ToLower(e.Field), describeKind(e.Type.Kind()))
	}
	return errors.New(strings.TrimPrefix(err.Error(), "json: "))
}

// describeKind says which JSON values a field of the given kind accepts.
func describeKind(kind reflect.Kind) string {
	switch kind {
	case reflect.Int:
		return "a whole number"
	case reflect.Bool:
		return "true or false"
	case reflect.String:
		return "a string"
	}
	return "an object"
}

// lineAt returns the number of the line that contains a byte offset, counted from 1.
func lineAt(data []byte, offset int64) int {
	return 1 + bytes.Count(data[:min(offset, int64(len(data)))], []byte("\n"))
}

// MarshalJSON encodes a single value as a string or boolean, and any other number of values as a list.
func (v Values) MarshalJSON() ([]byte, error) {
	switch {
	case len(v) != 1:
		return json.Marshal(append([]string{}, v...)) // the copy encodes nil as [] rather than null
	case v[0] == "true", v[0] == "false":
		return []byte(v[0]), nil
	}
	return json.Marshal(v[0])
}

// UnmarshalJSON accepts a string, a number, a boolean or a list of these.
func (v *Values) UnmarshalJSON(data []byte) error {
	list := []json.RawMessage{data}
	if data[0] == '[' {
		list = nil
		if err := json.Unmarshal(data, &list); err != nil {
			return err
		}
	}

	// The first byte of a JSON value shows its type. Numbers and booleans are kept as written.
	for _, raw := range list {
		text := string(raw)
		switch raw[0] {
		case '{', '[', 'n': // an object, a nested list or null
			return errors.New("the value of a flag must be a string, a number, true or false, or a list of these")
		case '"':
			if err := json.Unmarshal(raw, &text); err != nil {
				return err
			}
		}
		*v = append(*v, text)
	}
	return nil
}
