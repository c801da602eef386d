package userfile

import (
	"errors"
	"io/fs"
	"strings"
	"testing"
)

func TestAMissingPermissionNamesTheUser(t *testing.T) {
	if err := withUser(fs.ErrPermission); !errors.Is(err, fs.ErrPermission) || !strings.Contains(err.Error(), "permission denied for the user ") {
		t.Error(err)
	}
	if err := withUser(fs.ErrNotExist); err != fs.ErrNotExist {
		t.Error(err)
	}
}
