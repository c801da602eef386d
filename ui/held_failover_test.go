package ui

import "testing"

// A controller that is paused during a failover knows no brokers or topics yet. The screen must not
// conclude that the cluster has none.
//
// In a script for operator.play, "|" separates the steps, "~" starts a regular expression to wait for on
// the screen, "'" starts text to type, and other steps are keys or waits (see operator_rig_test.go).

// startPausedFailover returns a lab whose controller has resigned, and is paused before it takes over again.
func startPausedFailover(t *testing.T) *operator {
	o, _ := startScenario(t, "failover", "brokers 3\ntopic orders assignment 1,2,3\n")
	o.play("in sync|idle|space|~PAUSED")

	o.play(":move controller|y|~there is no controller")
	o.play("w|~kstate has lost the controller role|esc")
	o.play("right|~Become the controller|>Home")
	return o
}

func TestPausedFailoverIsBlamedOnPause(t *testing.T) {
	t.Parallel()
	wrongAdvice := []string{"start a broker", "no brokers or topics", "--take-over"}
	o := startPausedFailover(t)

	o.play("~let the controller continue")
	checkOmits(t, "Home", o.text(), wrongAdvice...)

	o.play("w|~Evidence")
	checkOmits(t, "the explanation", o.text(), wrongAdvice...)

	// The proposed fix (f) completes the failover.
	o.play("esc|f|y|~epoch 2.*RUNNING")
}

func TestFormsTellUnreadTopicFromMissingOne(t *testing.T) {
	t.Parallel()
	o := startPausedFailover(t)

	// D deletes a topic, and R reassigns a partition.
	o.play("D|'orders|enter|~orders is in ZooKeeper, but the controller hasn't read it yet|esc")
	o.play("R|'orders-0|enter|~orders-0 is in ZooKeeper, but the controller hasn't read it yet|esc")
	o.play("D|'ordrs|enter|~there is no topic ordrs")
}
