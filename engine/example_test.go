package engine_test

import (
	"fmt"
	"slices"
	"strings"

	"kstate/engine"
	"kstate/model"
)

// tinyZooKeeper has the data of each znode. It is just enough for one takeover: it has no versions, sessions or watches.
type tinyZooKeeper map[string]string

// perform carries out a step. Only a Call needs an answer here; a real caller also delivers each Send to its broker.
func (zk tinyZooKeeper) perform(step model.Step) (result model.Result) {
	if call, ok := step.(*model.Call); ok {
		for _, op := range call.Ops {
			result.Ops = append(result.Ops, zk.apply(op))
		}
	}
	return result
}

func (zk tinyZooKeeper) apply(op model.Op) model.OpResult {
	data, exists := zk[op.Path]
	switch {
	case op.Kind == model.OpChildren:
		return model.OpResult{Children: zk.children(op.Path)}
	case op.Kind != model.OpCreate && !exists:
		return model.OpResult{Code: model.CodeNoNode}
	case op.Kind == model.OpCreate, op.Kind == model.OpSet:
		zk[op.Path] = string(op.Data)
	case op.Kind == model.OpDelete:
		delete(zk, op.Path)
	}
	return model.OpResult{Data: []byte(data)}
}

func (zk tinyZooKeeper) children(parent string) (names []string) {
	for path := range zk {
		if name, ok := strings.CutPrefix(path, parent+"/"); ok && !strings.Contains(name, "/") {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// A controller does nothing by itself. Its caller tells it what has happened, carries out each step that it proposes,
// and gives it the result.
//
// Here it takes over a cluster in which orders-0 is led by broker 2, which is down.
func Example() {
	const state = "/brokers/topics/orders/partitions/0/state"
	zookeeper := tinyZooKeeper{
		"/controller_epoch":      "1",
		"/brokers/ids/1":         `{"version":1,"host":"a","port":9092,"jmx_port":-1}`,
		"/brokers/topics/orders": `{"version":3,"topic_id":"gpKnYxZ2T0yQ1n7cJ0mX4w","partitions":{"0":[2,1]}}`,
		state:                    `{"version":1,"controller_epoch":1,"leader":2,"leader_epoch":7,"isr":[2,1]}`,
	}

	controller := engine.New(engine.DefaultConfig(1))
	defer controller.Close()
	controller.Accept(model.TimedInput{Of: &model.Started{}})

	for step := controller.At(); step != nil; step = controller.At() { // nil: it has nothing to do
		switch step.(type) {
		case *model.Elect, *model.MovePartition:
			fmt.Println(step)
		}
		controller.Settle(zookeeper.perform(step))
	}

	fmt.Println(zookeeper[state])
	// Output:
	// elect orders-0 offline: leader 1 isr 1 epoch 9
	// move partition orders-0 OfflinePartition -> OnlinePartition (controller startup)
	// {"controller_epoch":2,"leader":1,"version":1,"leader_epoch":9,"isr":[1]}
}
