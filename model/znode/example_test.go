package znode_test

import (
	"fmt"

	"kstate/model"
	"kstate/model/znode"
)

// The Decode and Encode functions convert znode data from and to Kafka's formats. A decoding error
// names the path and the field.
func ExampleDecodePartitionState() {
	path := znode.TopicPartitionStatePath(model.TP("orders", 0))
	data := []byte(`{"controller_epoch":3,"leader":2,"version":1,"leader_epoch":7,"isr":[2,1]}`)
	state, _, err := znode.DecodePartitionState(path, data)
	fmt.Println(state.Leader, state.ISR, err)

	state.Leader = 1
	state.LeaderEpoch = 8
	fmt.Printf("%s\n", znode.EncodePartitionState(state))

	_, _, err = znode.DecodePartitionState(path, []byte(`{"leader":"two"}`))
	fmt.Println(err)
	// Output:
	// 2 [2 1] <nil>
	// {"controller_epoch":3,"leader":1,"version":1,"leader_epoch":8,"isr":[2,1]}
	// znode /brokers/topics/orders/partitions/0/state: field leader is "two": it is a string, not an int (wrong_type)
}
