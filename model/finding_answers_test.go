package model

import "testing"

func TestAnEmptyLogHasNothingToCopy(t *testing.T) {
	if text := new(CopyProgress).String(); text != "nothing to copy" {
		t.Errorf("got %q", text)
	}
}
