package history

import (
	"reflect"
	"testing"
)

// checkEqual reports an error unless got and want are deeply equal.
func checkEqual[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%s: got %+v, want %+v", what, got, want)
	}
}
