package ui

import (
	"strings"
	"testing"
)

// pausedFailover returns a lab whose controller has resigned, and is paused before it takes over again.
func pausedFailover(t *testing.T) *operator {
	o, _ := startScenario(t, "failover", "brokers 3\ntopic orders assignment 1,2,3\n")
	o.play("in sync|idle|space|~PAUSED|:move controller|y|~there is no controller")
	o.play("w|~kstate has lost the controller role|esc|right|~Become the controller|1")
	return o
}

func TestPausedFailoverIsBlamedOnThePause(t *testing.T) {
	t.Parallel()
	o := pausedFailover(t)
	for _, steps := range []string{"~let the controller continue", "w|~Evidence"} {
		o.play(steps)
		for _, wrong := range []string{"start a broker", "no brokers or topics", "--take-over"} {
			if strings.Contains(o.text(), wrong) {
				t.Errorf("all brokers are up, but the screen says %q:\n%s", wrong, o.text())
			}
		}
	}
	o.play("esc|f|y|~epoch 2.*RUNNING")
}

func TestFormsDoNotDenyTopicsThatTheControllerHasNotRead(t *testing.T) {
	t.Parallel()
	o := pausedFailover(t)
	o.play("D|'orders|enter|~orders is in ZooKeeper, but the controller hasn't read it yet|esc")
	o.play("R|'orders-0|enter|~orders-0 is in ZooKeeper, but the controller hasn't read it yet|esc")
	o.play("D|'ordrs|enter|~there is no topic ordrs")
}
