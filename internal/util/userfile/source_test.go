package userfile

import (
	"errors"
	"io/fs"
	"strings"
	"testing"
)

func TestOnlyPermissionErrorsNameUser(t *testing.T) {
	const want = "permission denied for the user "
	err := withUser(fs.ErrPermission)
	if !errors.Is(err, fs.ErrPermission) || !strings.Contains(err.Error(), want) {
		t.Errorf("withUser(ErrPermission) = %v, want an ErrPermission that contains %q", err, want)
	}

	if err := withUser(fs.ErrNotExist); err != fs.ErrNotExist {
		t.Errorf("withUser(ErrNotExist) = %v, want it unchanged", err)
	}
}
