package state

import "testing"

func TestConditionCombinesRegistrationResponseAndMetadata(t *testing.T) {
	queried := func(tree *testTree) { tree.queryBrokers() }
	unregistered := func(tree *testTree) { tree.killBroker(3) }
	contacts := func(contact Contact, ids ...int32) treeChange {
		return func(tree *testTree) {
			for _, id := range ids {
				tree.answer(id).Contact = contact
			}
		}
	}
	stale := func(tree *testTree) { tree.answer(3).Stale = []ReportedPartition{{Observed: tree.observeT0()}} }
	responds := func(tree *testTree) { tree.Brokers.Symptoms.Zombies = []Zombie{{Broker: 3}} }
	hangs := func(tree *testTree) { tree.Brokers.Symptoms.Hung = []HungBroker{{Broker: 3}} }
	othersUnregistered := func(tree *testTree) {
		tree.killBroker(1)
		tree.killBroker(2)
	}

	tests := []struct {
		name    string
		history treeChange
		want    Condition
	}{
		{"not queried", inOrder(), BrokerUnknown},
		{"responds", queried, BrokerUp},
		{"doesn't respond", inOrder(queried, contacts(Silent, 3)), BrokerSilent},
		{"refuses connections", inOrder(queried, contacts(Unreachable, 3)), BrokerSilent},
		{"no broker responds", inOrder(queried, contacts(Silent, 1, 2, 3)), BrokerUnknown},
		{"has missed a change", inOrder(queried, stale), BrokerCutOffFromController},

		{"unregistered", unregistered, BrokerDown},
		{"unregistered and responds", inOrder(unregistered, queried, responds), BrokerCutOffFromZooKeeper},
		{"unregistered and hangs", inOrder(unregistered, queried, hangs), BrokerHung},
		{"has registered since it hung", inOrder(queried, hangs), BrokerUp},
		{"all are unregistered", inOrder(unregistered, othersUnregistered), BrokerUnknown},
		{"all have left since they responded", inOrder(queried, unregistered, othersUnregistered), BrokerUnknown},
		{"all have left since they refused", inOrder(queried, contacts(Unreachable, 3), unregistered, othersUnregistered), BrokerDown},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			tree := newTestTree()
			tt.history(tree)

			checkEqual(t, "condition of broker 3", tree.cluster().Condition(3), tt.want)
		})
	}
}
