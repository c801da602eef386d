package replay

import (
	"testing"

	"kstate/model"
)

func TestMaskHidesNamesInReadErrors(t *testing.T) {
	tests := []struct {
		name         string
		kinds        []string
		reason, want string
	}{
		{name: "no error", kinds: []string{"topics"}},
		{name: "denied", kinds: []string{"topics"}, reason: "get /brokers/topics/secret: NOAUTH", want: "NoAuth"},
		{name: "other error", kinds: []string{"hosts"}, reason: "dial secret-host:2181: refused", want: maskedText},
		{name: "names are kept", reason: "dial zk1:2181: refused", want: "dial zk1:2181: refused"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			masked, _ := newMasker(tt.kinds).maskZnode(model.Znode{Path: "/brokers/topics/secret", Err: tt.reason})

			if masked.Err != tt.want {
				t.Errorf("got the error %q, want %q", masked.Err, tt.want)
			}
		})
	}
}
