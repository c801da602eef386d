package cli

import (
	"testing"

	"kstate/internal/testkit/clitest"
)

func TestKRaftPropertiesAreRecognized(t *testing.T) {
	const kraft = "process.roles=broker,controller\nnode.id=1\n"
	clitest.KstateWith(t, kraft, "audit", "--properties", "-").Check(t, exitUsage, "", "is for a KRaft node")
	clitest.KstateWith(t, "broker.id=1\n", "audit", "--properties", "-").Check(t, exitUsage, "", "Pass a broker's server.properties")
	clitest.KstateWith(t, kraft, "topics", "list", "--properties", "-", "--tree", threeTopics(t)).Check(t, exitOK, "jobs", "")
}
