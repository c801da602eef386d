package kafkalog

import (
	"encoding/json"
	"encoding/json/jsontext"
	"strings"
)

// decodeJSON returns the first JSON value in text, with each number as a json.Number so that a time
// in nanoseconds stays exact.
//
// json.Decoder gives the same result, but only through reflection, which dominates the time that it
// takes to read a log of JSON lines.
func decodeJSON(text string) (any, error) {
	// Log collectors repeat names, and cut characters in half.
	d := jsontext.NewDecoder(strings.NewReader(text),
		jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
	return readJSONValue(d)
}

func readJSONValue(d *jsontext.Decoder) (any, error) {
	token, err := d.ReadToken()
	if err != nil {
		return nil, err
	}

	switch token.Kind() {
	case jsontext.KindBeginObject:
		return readJSONObject(d)
	case jsontext.KindBeginArray:
		return readJSONArray(d)
	case jsontext.KindString:
		return token.String(), nil
	case jsontext.KindNumber:
		return json.Number(token.String()), nil
	case jsontext.KindNull:
		return nil, nil
	}
	return token.Bool(), nil
}

// readJSONObject reads the rest of an object whose opening brace has been read.
func readJSONObject(d *jsontext.Decoder) (map[string]any, error) {
	object := map[string]any{}
	for {
		token, err := d.ReadToken()
		if err != nil || token.Kind() == jsontext.KindEndObject {
			return object, err
		}

		name := token.String()
		if object[name], err = readJSONValue(d); err != nil {
			return nil, err
		}
	}
}

// readJSONArray reads the rest of an array whose opening bracket has been read.
func readJSONArray(d *jsontext.Decoder) ([]any, error) {
	array := []any{}
	for d.PeekKind() != jsontext.KindEndArray {
		element, err := readJSONValue(d)
		if err != nil {
			return nil, err
		}
		array = append(array, element)
	}

	_, err := d.ReadToken()
	return array, err
}
