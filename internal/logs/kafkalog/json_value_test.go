package kafkalog

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"
)

func FuzzDecodeJSONEqualsStandardDecoder(f *testing.F) {
	const record = `{"ts":1767225600123456789,"level":"INFO","message":"a\n\u00e4\ud83d","tags":[1,-2.5e3,true,null,[]],` +
		`"host":{"name":"kafka-0","name":"kafka-1"},"cut":"` + "\xc3" + `"} and a suffix`
	for end := range len(record) + 1 {
		f.Add(record[:end])
	}
	for _, text := range []string{`[1,]`, `{"a":1,}`, `{"a"}`, `{1:2}`, `[}`, `]`, strings.Repeat("[", 20_000)} {
		f.Add(text)
	}

	f.Fuzz(func(t *testing.T, text string) {
		standard := json.NewDecoder(strings.NewReader(text))
		standard.UseNumber()
		var want any
		wantErr := standard.Decode(&want)

		got, err := decodeJSON(text)

		if (err != nil) != (wantErr != nil) {
			t.Fatalf("%q: got error %v, want %v", text, err, wantErr)
		}
		if err == nil && !reflect.DeepEqual(got, want) {
			t.Errorf("%q: got %#v, want %#v", text, got, want)
		}
	})
}
