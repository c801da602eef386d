package main

import (
	"strings"
	"testing"
)

// An export may hold a znode whose read had failed.
func TestAFailedReadInATreeFileIsNotALackOfPermission(t *testing.T) {
	const file = `{"format":1,"znodes":[{"path":"/brokers/ids"},{"path":"/controller_epoch","data":"1"},{"path":"/brokers/topics/a","error":"CODE(-127)"}]}`
	for _, command := range []string{"check", "audit", "topics list", "state"} {
		r := kstateWith(t, file, strings.Fields(command+" --tree -")...)
		r.check(t, exitUnknown, "", "/brokers/topics/a cannot be read: CODE(-127)")
		if strings.Contains(r.out+r.err, "permission") {
			t.Errorf("%s speaks of permissions:\n%s%s", command, r.out, r.err)
		}
	}
}
