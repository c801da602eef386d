package finding

import "testing"

func TestCopyProgressOfEmptyLog(t *testing.T) {
	const want = "nothing to copy"
	if got := new(CopyProgress).String(); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
