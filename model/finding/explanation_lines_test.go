package finding

import (
	"slices"
	"testing"

	"kstate/model/znode"
)

func TestEvidenceCitesZnodeOnceIfMemoryDiffers(t *testing.T) {
	alone := Evidence{Path: znode.ControllerPath, Says: "broker 2 is the controller"}
	compared := alone
	compared.Contrast(alone.Says, "broker 1000 is the controller")
	want := []string{"/controller: broker 2 is the controller; in memory broker 1000 is the controller"}

	for _, facts := range [][]Evidence{{alone, compared}, {compared, alone}} {
		if got := distinctEvidence(nil, facts); !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
