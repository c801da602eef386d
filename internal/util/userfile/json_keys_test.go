package userfile

import (
	"strings"
	"testing"
)

func TestRepeatedKeyIsNamedAndLocated(t *testing.T) {
	err := CheckUniqueKeys([]byte("[{\"a\":1},\n{\"a\":{\"b\":[]},\"A\":2}]"))

	const want = `line 2: "A" appears twice in one object, the second time at column 17`
	if err == nil || err.Error() != want {
		t.Errorf("got %v, want %s", err, want)
	}
}

func TestKeyMayRecurInOtherObjects(t *testing.T) {
	if err := CheckUniqueKeys([]byte(`{"a":{"a":"a"},"b":[{"a":1e999},{"a":2},"a","a"]}`)); err != nil {
		t.Error(err)
	}
}

func TestExactKeysMayDifferInCase(t *testing.T) {
	if err := CheckUniqueExactKeys([]byte(`{"a":1,"A":2}`)); err != nil {
		t.Error(err)
	}
	if err := CheckUniqueExactKeys([]byte(`{"a":1,"a":2}`)); err == nil || !strings.Contains(err.Error(), "twice") {
		t.Errorf("got %v, want an error about the repeated key", err)
	}
}
