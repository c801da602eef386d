package userfile

import (
	"bytes"
	"encoding/json/jsontext"
	"fmt"
	"strings"
)

// CheckNulls returns an error if the first JSON value of text has a null where mayBeNull doesn't allow one. Package
// json would silently read it as broker 0, as false or as "". mayBeNull gets the null's path, such as
// "partitions.0.replicas.1", in lower case. If it is nil, no null is allowed.
func CheckNulls(text []byte, mayBeNull func(path string) bool) error {
	asPackageJSON := []jsontext.Options{jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true)}
	in := jsontext.NewDecoder(bytes.NewReader(text), asPackageJSON...)

	for {
		token, err := in.ReadToken()
		if err != nil || in.StackDepth() == 0 {
			return err
		}
		if token.Kind() != jsontext.KindNull {
			continue
		}

		path := strings.ReplaceAll(string(in.StackPointer()[1:]), "/", ".")
		if mayBeNull == nil || !mayBeNull(strings.ToLower(path)) {
			line, _ := locate(text[:in.InputOffset()])
			return fmt.Errorf("line %d: %.100q cannot be null", line, path)
		}
	}
}
