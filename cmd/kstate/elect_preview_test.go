package main

import (
	"strings"
	"testing"
)

// The takeover of the copy elects uncleanly. The preview must not hide that.
func TestAPreviewNamesWhatTheNextElectionLoses(t *testing.T) {
	t.Parallel()
	args := []string{"elect", "preview", "--strategy", "unclean", "--all", "--tree", reports + "21-unclean-enabled-on-topic.json"}
	o := kstate(t, args...)
	o.check(t, exitFound, "which is not in sync: records that it lacks are LOST", "")
	if first, _, _ := strings.Cut(o.out, "\n"); !strings.HasSuffix(first, "lose records.") {
		t.Errorf("the preview begins with %q", first)
	}
	kstate(t, append(args, "--json")...).check(t, exitFound, `"loses_records": true`, "")
}
