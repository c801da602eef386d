package userfile

import "testing"

func TestNullIsNamedAndLocated(t *testing.T) {
	const text = "{\"Data\":null,\"a\":\"null\",\n\"b\":[{\"c\":[1,null]}]}"
	isData := func(path string) bool { return path == "data" }

	err := CheckNulls([]byte(text), isData)

	const want = `line 2: "b.0.c.1" cannot be null`
	if err == nil || err.Error() != want {
		t.Errorf("got %v, want %s", err, want)
	}
}
