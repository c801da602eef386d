package audit

import (
	"testing"

	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// placedOn gives t-0 other replicas. Only brokers 1 to 3 are up.
func placedOn(replicas string, leader int32, isr string) func(*cluster) {
	return func(c *cluster) {
		c.assign("t", 1, `"0":[`+replicas+`]`)
		c.lead("t", leader, 1, isr)
	}
}

func TestABrokerThatIsGoneHasAWayOut(t *testing.T) {
	neverLed := func(c *cluster) { c.assign("v", 3, `"0":[1000]`) }
	deleting := func(c *cluster) {
		neverLed(c)
		c.put(model.DeleteTopicPath("v"), "")
	}
	replaced := func(c *cluster) {
		placedOn("9,1", -1, "9")(c)
		c.putEphemeral(model.BrokerIDPath(1001), registration(1001))
	}
	emptied := func(c *cluster) {
		c.assign("t", 1, `"0":[1]`)
		c.put(model.TopicPartitionStatePath(model.TP("t", 0)),
			`{"controller_epoch":1,"leader":1,"version":1,"leader_epoch":2,"isr":[1],"leader_recovery_state":1}`)
	}
	paused := func(c *cluster) {
		neverLed(c)
		c.putEphemeral(model.ControllerPath, string(model.EncodeOutsider(1000, 0)))
	}
	checkSpoken(t, []spokenCase{
		{"kstate has the role", paused, "", []string{"let it continue"}, []string{"start broker 1000"}},
		{"kstate had the role", neverLed, "", []string{"only if you really have a broker 1000"}, nil},
		{"afterwards", emptied, "", []string{"t-0 has lost records"}, []string{"warning"}},
		{"one command", placedOn("1,9", 1, "1"), "", []string{"Fix: start broker 9", "kstate reassign --replace-broker 9"}, []string{"fewer"}},
		{"a partition", placedOn("1,9", 1, "1"), "partition t-0", []string{"see kstate why broker 9"}, []string{"--replace-broker"}},
		{"too few", placedOn("1,2,3,9", 1, "1,2,3"), "broker 9", []string{"will drop to 3", "--allow-fewer-replicas", "server.log"}, nil},
		{"two", placedOn("9,8,1", -1, "9"), "broker 9", []string{"DATA LOSS", "--strategy unclean", "--replace-broker 8,9"}, nil},
		{"the only replica", placedOn("9", -1, "9"), "broker 9", []string{"all records in t-0", `{"0":[1]}`, "--strategy unclean"}, nil},
		{"kstate's id", neverLed, "broker 1000", []string{"kstate's own controller", `{"0":[1]}`}, []string{"DATA LOSS", "--strategy"}},
		{"a deletion", deleting, "broker 1000", []string{`{"0":[1]}`, "controller move"}, []string{"--replace-broker"}},
		{"a generated id", replaced, "broker 9", []string{"in meta.properties in each of its log.dirs\n       3. run an unclean"}, nil},
	})
}

func TestWhatLimitsARetirement(t *testing.T) {
	gone := placedOn("1,9", 1, "1")
	isController := func(c *cluster) { c.putEphemeral(model.ControllerPath, string(model.EncodeOutsider(9, 0))) }
	noneIsUp := func(c *cluster) {
		c.Znodes.Remove(model.ControllerPath)
		for id := int32(1); id <= 3; id++ {
			c.Znodes.Remove(model.BrokerIDPath(id))
		}
	}
	twoLosses := func(c *cluster) {
		placedOn("9", model.NoLeader, "9")(c)
		c.assign("u", 2, `"0":[9,1]`)
		c.lead("u", model.NoLeader, 1, "9")
	}
	needsFour := inOrder(placedOn("1,2,3,9", 1, "1,2,3"), func(c *cluster) { c.needing("4") })
	retirement := []string{"gone for good"}
	checkSpoken(t, []spokenCase{
		{"nothing", gone, "", retirement, nil},
		{"it is the controller", inOrder(gone, isController), "", nil, retirement},
		{"a paste", inOrder(gone, asPaste), "", nil, retirement},
		{"KRaft", inOrder(gone, inDualWrite), "", nil, retirement},
		{"no broker is left", noneIsUp, "", nil, retirement},
		{"it would finish the deletion of the offsets", oldDamage[rules.InternalTopicDeleting], "broker 4", nil, []string{"remove broker 4 from"}},
		{"two kinds of loss", twoLosses, "broker 9", []string{"all records in t-0 will be lost\n", "the newest records in u-0 will be lost\n"}, nil},
		{"too few for acks=all", needsFour, "broker 9", []string{"below min.insync.replicas for t"}, nil},
	})
}
