package command

import (
	"reflect"
	"strings"
	"testing"
)

// checkEqual reports an error unless got and want are deeply equal.
func checkEqual[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%s: got %+v, want %+v", what, got, want)
	}
}

// checkErrorContains reports an error unless err is an error whose message contains want.
func checkErrorContains(t *testing.T, what string, err error, want string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("%s: got error %v, want one that contains %q", what, err, want)
	}
}
