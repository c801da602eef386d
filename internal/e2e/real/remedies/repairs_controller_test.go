//go:build real

package remedies_test

import (
	"github.com/go-zookeeper/zk"

	"kstate/model/znode"
)

// This file has the cases of TestRealRemediesSurviveRestarts for damaged broker and controller znodes,
// and for ACLs that lock the controller out.
// r.applyRemedy(phrase, values...) waits until kstate audit offers a remedy that contains the phrase,
// fills its placeholders with the values, and carries it out. repairs_test.go explains the fields.

var controllerRepairs = []repairCase{
	{
		name:       "no-broker-id",
		proposedBy: []string{"BrokerIDNotInteger"},
		run:        createAndRemove(znode.BrokerIDsPath+"/one", ""),
	},
	{
		name:       "broken-registration",
		proposedBy: []string{"BrokerZnodeUnparsable"},
		run: func(r *repairer) {
			path := znode.BrokerIDPath(9)
			acl := zk.WorldACL(zk.PermAll)
			_, err := r.Cluster.Conn.Create(r.Cluster.Chroot+path, []byte("{"), zk.FlagEphemeral, acl)
			must(r.T, err)
			r.applyRemedy("delete " + path)
		},
	},
	{
		name:       "lasting-registration",
		proposedBy: []string{"BrokerZnodePersistent"},
		run: func(r *repairer) {
			path := znode.BrokerIDPath(3)
			r.recreateZnode(path, r.readZnode(path))
			r.applyRemedy("delete " + path)
		},
	},
	{
		name:       "lasting-controller",
		proposedBy: []string{"ControllerZnodePersistent"},
		run: func(r *repairer) {
			r.recreateZnode(znode.ControllerPath, `{"version":1,"brokerid":9,"timestamp":"1"}`)
			r.applyRemedy("delete /controller")
		},
	},
	{
		name:       "broken-controller",
		proposedBy: []string{"ControllerZnodeUnparsable"},
		run: func(r *repairer) {
			r.overwriteZnode(znode.ControllerPath, "{}")
			r.applyRemedy("delete /controller")
		},
	},
	{
		name:       "lost-epoch",
		proposedBy: []string{"raiseEpoch"},
		run: func(r *repairer) {
			advanceControllerEpoch(r)
			r.RemoveTree(znode.ControllerEpochPath)
			r.applyRemedy("to /controller_epoch")
			checkBrokersObeyController(r)
		},
	},
	{
		name:       "earlier-epoch",
		proposedBy: []string{"raiseEpoch"},
		run: func(r *repairer) {
			advanceControllerEpoch(r)
			r.overwriteZnode(znode.ControllerEpochPath, "0")
			r.applyRemedy("to /controller_epoch")
			checkBrokersObeyController(r)
		},
	},
}

// advanceControllerEpoch lets the brokers see controller epochs that no state znode records. A remedy
// that went only by ZooKeeper would then choose too low an epoch.
func advanceControllerEpoch(r *repairer) {
	for range 3 {
		r.moveController()
	}
}

// checkBrokersObeyController creates another topic and writes to it. That works only if the brokers
// accept the controller's epoch.
func checkBrokersObeyController(r *repairer) {
	other := &repairer{Operator: r.Operator, topic: "after-" + r.topic}
	other.createTopic(nil, nil)
}

const openACL = "world:anyone:cdrwa"

var aclRepairs = []repairCase{
	{
		// The controller may not remove deletion markers.
		name:       "locked-markers",
		proposedBy: []string{"repairDeleteTopicsACL"},
		run: func(r *repairer) {
			r.putTopicZnode("doomed", "1")
			makeReadOnlyForBrokers(r, znode.DeleteTopicsPath)
			r.applyRemedy("the same ACL as", openACL)
			r.Cluster.Put(znode.DeleteTopicPath("doomed"), "")
		},
	},
	{
		// The controller may not write a new leader when broker 3 stops.
		name:       "locked-state",
		proposedBy: []string{"openToBrokers"},
		run: func(r *repairer) {
			makeReadOnlyForBrokers(r, r.statePath(0))
			r.Stop(3)
			r.applyRemedy("give all brokers write", openACL)
			r.writeRecords()
			r.Start(3)
		},
	},
}

// makeReadOnlyForBrokers sets an ACL that lets only the repairer's login change a znode.
func makeReadOnlyForBrokers(r *repairer, path string) {
	const user, password = "tool", "secret"
	r.digestLogin = user + ":" + password
	acl := append(zk.DigestACL(zk.PermAll, user, password), zk.WorldACL(zk.PermRead)...)
	_, err := r.Cluster.Conn.SetACL(r.Cluster.Chroot+path, acl, -1)
	must(r.T, err)
}
