package engine_test

import (
	"fmt"

	"kstate/engine"
	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/zk/server"
	"kstate/model"
)

// A controller does nothing by itself. Its caller tells it what happened, carries out
// each step that it proposes, and gives it the result.
//
// Here ZooKeeper is a small tree in memory. orders-0 is led by broker 2, which is down.
func Example() {
	zookeeper := server.NewStore(server.Options{})
	err := zookeeper.Load([]server.Znode{
		{Path: "/brokers/ids/1", Data: []byte(`{"version":4,"host":"a","port":9092,"jmx_port":-1,"timestamp":"0",
			"endpoints":["PLAINTEXT://a:9092"],"listener_security_protocol_map":{"PLAINTEXT":"PLAINTEXT"}}`)},
		{Path: "/brokers/topics/orders", Data: []byte(`{"version":2,"partitions":{"0":[2,1]},"adding_replicas":{},"removing_replicas":{}}`)},
		{Path: "/brokers/topics/orders/partitions/0/state", Data: []byte(`{"version":1,"controller_epoch":1,"leader":2,"leader_epoch":7,"isr":[2,1]}`)},
	})
	if err != nil {
		fmt.Println(err)
		return
	}
	outside := world.New(world.Options{Store: zookeeper})

	controller := engine.New(engine.DefaultConfig(1))
	defer controller.Close()
	controller.Accept(model.TimedInput{Of: &model.Started{Session: outside.Session}})

	for step := controller.At(); step != nil; step = controller.At() { // nil: it has nothing to do
		switch step.(type) {
		case *model.Elect, *model.MovePartition:
			fmt.Println(step)
		}
		controller.Settle(outside.Perform(step))
		for in, ok := outside.Next(); ok; in, ok = outside.Next() { // for example, watches that fired
			controller.Accept(in)
		}
	}

	state, _, _ := zookeeper.Get("/brokers/topics/orders/partitions/0/state")
	fmt.Println(string(state))
	// Output:
	// elect orders-0 offline: leader 1 isr 1 epoch 9
	// move partition orders-0 OfflinePartition -> OnlinePartition (controller startup)
	// {"controller_epoch":1,"leader":1,"version":1,"leader_epoch":9,"isr":[1]}
}
