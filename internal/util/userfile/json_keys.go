package userfile

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
)

// If an object repeats a key, encoding/json silently uses the last value. That happens when "},{" is
// lost between two entries of a list, and the first entry then disappears. So check every JSON file
// that users write, after decoding it.

// CheckUniqueKeys returns an error if an object in the first JSON value of text repeats a key. It
// ignores case, as encoding/json does for the fields of a struct.
func CheckUniqueKeys(text []byte) error { return checkKeys(text, strings.ToLower) }

// CheckUniqueExactKeys is like CheckUniqueKeys, but for a file whose keys may be case-sensitive
// names, such as those of topics.
func CheckUniqueExactKeys(text []byte) error {
	return checkKeys(text, func(key string) string { return key })
}

func checkKeys(text []byte, normalize func(string) string) error {
	c := keyChecker{text: text, in: json.NewDecoder(bytes.NewReader(text)), normalize: normalize}
	c.in.UseNumber() // a number may be too large for a float64
	return c.checkValue()
}

// A keyChecker reads JSON token by token.
type keyChecker struct {
	text      []byte
	in        *json.Decoder
	normalize func(key string) string
}

// checkValue consumes one value, and checks every object in it.
func (c *keyChecker) checkValue() error {
	opening, err := c.in.Token()
	if _, isObjectOrArray := opening.(json.Delim); !isObjectOrArray {
		return err
	}

	seen := map[string]bool{}
	for c.in.More() {
		if opening == json.Delim('{') {
			if err := c.checkKey(seen); err != nil {
				return err
			}
		}
		if err := c.checkValue(); err != nil {
			return err
		}
	}

	_, err = c.in.Token() // the closing brace or bracket
	return err
}

// checkKey consumes a key, and adds it to those that its object has had so far.
func (c *keyChecker) checkKey(seen map[string]bool) error {
	token, err := c.in.Token()
	if err != nil {
		return err
	}

	key := token.(string)
	if seen[c.normalize(key)] {
		line, column := locate(c.text[:c.in.InputOffset()-1])
		return fmt.Errorf("line %d: %.60q appears twice in one object, the second time at column %d", line, key, column)
	}
	seen[c.normalize(key)] = true
	return nil
}
