package contexts

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"

	"kstate/internal/util/userfile"
)

// formatVersion is that of the file; see docs/compatibility.md.
const formatVersion = 1

type document struct {
	Version  int `json:"version"`
	Contexts Set `json:"contexts"`
}

func encode(s Set) ([]byte, error) {
	data, err := json.MarshalIndent(document{formatVersion, s}, "", "  ")
	return append(data, '\n'), err
}

// decode is strict, because a field that is misspelt or given twice could make a read-only context
// writable. Its errors repeat no value: somebody may have put a password there.
func decode(data []byte) (Set, error) {
	if len(bytes.TrimSpace(data)) == 0 {
		return Set{}, nil
	}
	var head struct{ Version int }
	if err := json.Unmarshal(data, &head); err != nil {
		return nil, explain(data, err)
	}
	if head.Version != formatVersion {
		return nil, fmt.Errorf(`its "version" is %d, but this kstate reads version %d`, head.Version, formatVersion)
	}
	if err := noKeyTwice(json.NewDecoder(bytes.NewReader(data)), data); err != nil {
		return nil, err
	}
	doc := document{Contexts: Set{}}
	in := json.NewDecoder(bytes.NewReader(data))
	in.DisallowUnknownFields()
	if err := in.Decode(&doc); err != nil {
		return nil, explain(data, err)
	}
	for _, name := range doc.Contexts.Names() {
		if err := CheckName(name); err != nil {
			return nil, err
		}
	}
	if doc.Contexts == nil { // it was null
		return Set{}, nil
	}
	return doc.Contexts, nil
}

// explain says a JSON error without Go's names.
func explain(data []byte, err error) error {
	if _, ok := errors.AsType[*json.SyntaxError](err); ok {
		return userfile.LocateJSONError(data, err)
	}
	if e, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		if e.Field == "" {
			return errors.New(`it must be an object with "version" and "contexts"`)
		}
		wanted := map[reflect.Kind]string{reflect.Int: "a whole number", reflect.Bool: "true or false", reflect.String: "a string"}[e.Type.Kind()]
		return fmt.Errorf("line %d: %s must be %s", lineAt(data, e.Offset), strings.ToLower(e.Field), cmp.Or(wanted, "an object"))
	}
	return errors.New(strings.TrimPrefix(err.Error(), "json: "))
}

func lineAt(data []byte, offset int64) int {
	return 1 + bytes.Count(data[:min(offset, int64(len(data)))], []byte("\n"))
}

// noKeyTwice reads one value of valid JSON. Of two keys, encoding/json would silently take the last, even
// if it is in other capitals.
func noKeyTwice(in *json.Decoder, data []byte) error {
	first, err := in.Token()
	if _, nested := first.(json.Delim); err != nil || !nested {
		return err
	}
	seen := map[string]bool{}
	for in.More() {
		if first == json.Delim('{') {
			token, err := in.Token()
			if err != nil {
				return err
			}
			key := strings.ToLower(fmt.Sprint(token))
			if seen[key] {
				return fmt.Errorf("line %d: %q appears twice; names are case-insensitive", lineAt(data, in.InputOffset()), token)
			}
			seen[key] = true
		}
		if err := noKeyTwice(in, data); err != nil {
			return err
		}
	}
	_, err = in.Token()
	return err
}

// MarshalJSON encodes a single value as a string or boolean, and any other number of values as a list.
func (v Values) MarshalJSON() ([]byte, error) {
	switch {
	case len(v) != 1:
		return json.Marshal(append([]string{}, v...))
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
	for _, raw := range list {
		text := string(raw)
		switch raw[0] {
		case '{', '[', 'n':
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
