package kerberos

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestConfigRefusesOtherEncodingOnlyInUsedText(t *testing.T) {
	wantErrByLine := map[string]bool{
		"# J\xfcrgen":                    false,
		"default_realm = A.COM # f\xfcr": false,
		"[realms] # f\xfcr":              false,
		"banner = Gr\xfc\xdfe":           false,
		"default_realm = \xc4.COM":       true,
		"\xa0default_realm = A.COM":      true,
	}
	for line, wantErr := range wantErrByLine {
		path := filepath.Join(t.TempDir(), "krb5.conf")
		if err := os.WriteFile(path, []byte("[libdefaults]\n"+line), 0o600); err != nil {
			t.Fatal(err)
		}

		_, err := ReadConfig(path)

		if gotErr := err != nil && strings.Contains(err.Error(), "as UTF-8"); gotErr != wantErr {
			t.Errorf("%q: got the error %v, want one about the encoding: %t", line, err, wantErr)
		}
	}
}
