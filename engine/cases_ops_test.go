package engine_test

import (
	"errors"
	"fmt"
	"maps"
	"time"

	"kstate/engine"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// The steps of a recorded scenario (see cases_trace_test.go) act on a lab, which is a simulated
// cluster. Each step names an op and its arguments, as in {"op": "stop_broker", "broker": 1}. This
// file lists the ops that change the cluster, and implements those about brokers and controllers.
// A candidate is a broker that can become the controller.

// A clusterOp changes the cluster as a step says. The caller then lets the controller react.
type clusterOp func(*lab, *traceStep) error

var clusterOps = map[string]clusterOp{
	// Brokers.
	"start_broker":       opStartBroker,
	"stop_broker":        opStopBroker,
	"re_register":        opReregister,
	"expire_session":     opExpireSession,
	"update_broker_info": opUpdateBrokerInfo,
	"hold_responses":     opHoldResponses,
	"release_responses":  opReleaseResponses,
	"set_response_error": opSetResponseError,

	// Candidates, and the election of the controller.
	"set_config":                 opSetConfig,
	"start_candidate":            opStartCandidate,
	"stop_candidate":             opStopCandidate,
	"controller_moves_elsewhere": opMoveController,
	"delete_controller_znode":    opDeleteControllerZnode,

	// The running controller.
	"pause_controller":        onController(opPause),
	"resume_controller":       opResumeAll,
	"auto_rebalance":          onController(opAutoRebalance),
	"unclean_topic_enabled":   onController(opEnableUncleanForTopic),
	"unclean_default_enabled": onController(opEnableUncleanByDefault),
	"concurrent_state_write":  onController(opConcurrentStateWrite),
	"zk_fault":                onController(opZooKeeperFault),

	// Znodes, in cases_ops_znodes_test.go.
	"create_topic":     opCreateTopic,
	"set_topic_znode":  opSetTopicZnode,
	"set_topic_config": opSetTopicConfig,
	"delete_topic":     opDeleteTopic,
	"write_znode":      opWriteZnode,
	"delete_znode":     opDeleteZnode,
	"zk_preferred":     opWriteElectionZnode,
	"zk_reassign":      opWriteReassignmentZnode,
	"isr_change":       opChangeISR,
	"log_dir_event":    opLogDirEvent,

	// A step that only has assertions.
	"check": func(*lab, *traceStep) error { return nil },
}

func opStartBroker(l *lab, s *traceStep) error {
	l.startBroker(s.Broker)
	return nil
}

func opStopBroker(l *lab, s *traceStep) error {
	l.stopBroker(s.Broker)
	return nil
}

// opReregister makes a broker register again in a new session.
func opReregister(l *lab, s *traceStep) error {
	if c := l.candidate(s.Broker); c != nil {
		c.expireSession()
		return nil
	}
	l.stopBroker(s.Broker)
	l.startBroker(s.Broker)
	return nil
}

// opExpireSession expires a broker's session. A candidate opens a new one, but any other broker
// stays down.
func opExpireSession(l *lab, s *traceStep) error {
	if c := l.candidate(s.Broker); c != nil {
		c.expireSession()
		return nil
	}
	broker := l.broker(s.Broker)
	l.store.Expire(broker.session)
	broker.up = false
	return nil
}

// opUpdateBrokerInfo changes a broker's port or rack in its existing registration.
func opUpdateBrokerInfo(l *lab, s *traceStep) error {
	broker := l.broker(s.Broker)
	if s.Port != nil {
		broker.port = *s.Port
	}
	if s.Rack != nil {
		broker.rack = *s.Rack
	}
	l.store.Apply(broker.session, server.Set(znode.BrokerIDPath(s.Broker), broker.registration(), server.AnyVersion))
	return nil
}

func opHoldResponses(l *lab, s *traceStep) error {
	for _, api := range s.APIs {
		l.broker(s.Broker).heldAPIs[api] = true
	}
	return nil
}

func opReleaseResponses(l *lab, s *traceStep) error {
	l.releaseResponses(s.Broker)
	return nil
}

func opSetResponseError(l *lab, s *traceStep) error {
	code, err := model.ParseKafkaError(s.Error)
	if err != nil {
		return err
	}
	l.broker(s.Broker).errors[errorScope{api: s.API, partition: s.Partition}] = code
	return nil
}

// opSetConfig changes server.properties for the candidates that start later.
func opSetConfig(l *lab, s *traceStep) error {
	settings, err := parseConfig(s.Config)
	maps.Copy(l.config, settings)
	return err
}

func opStartCandidate(l *lab, s *traceStep) error {
	return l.startCandidate(s.Broker)
}

func opStopCandidate(l *lab, s *traceStep) error {
	c := l.candidate(s.Broker)
	if c == nil {
		return fmt.Errorf("broker %d is not a running candidate", s.Broker)
	}
	l.stopCandidate(c)
	return nil
}

// opMoveController writes the znodes of a newly elected controller, without running an engine for it.
func opMoveController(l *lab, s *traceStep) error {
	session, _ := l.store.CreateSession(time.Hour)
	data, _, _ := l.store.Get(znode.ControllerEpochPath)
	epoch, err := znode.DecodeControllerEpoch(znode.ControllerEpochPath, data)
	if err != nil {
		return err
	}

	results, _ := l.store.Multi(session, []server.Op{
		server.Delete(znode.ControllerPath, server.AnyVersion),
		server.Create(znode.ControllerPath, engine.ControllerZnode(s.Broker), server.Ephemeral),
		server.Set(znode.ControllerEpochPath, znode.EncodeControllerEpoch(epoch+1), server.AnyVersion),
	})
	for _, result := range results {
		if result.Code != server.OK {
			return fmt.Errorf("moving the controller to broker %d: %v", s.Broker, result.Code)
		}
	}
	return nil
}

func opDeleteControllerZnode(l *lab, _ *traceStep) error {
	l.deleteTree(znode.ControllerPath)
	return nil
}

// onController returns a clusterOp that applies op to the active controller.
func onController(op func(*candidate, *traceStep) error) clusterOp {
	return func(l *lab, s *traceStep) error {
		c := l.active()
		if c == nil {
			return errors.New("there is no active controller")
		}
		return op(c, s)
	}
}

func opPause(c *candidate, _ *traceStep) error {
	c.paused = true
	return nil
}

func opResumeAll(l *lab, _ *traceStep) error {
	for _, c := range l.candidates {
		c.paused = false
	}
	return nil
}

// opAutoRebalance fires the timer that checks for leader imbalance.
func opAutoRebalance(c *candidate, _ *traceStep) error {
	c.world.Push(&model.AlarmRang{Name: "auto-leader-rebalance"})
	return nil
}

func opEnableUncleanForTopic(c *candidate, s *traceStep) error {
	c.world.Push(&model.UncleanEnabled{Topic: s.Topic})
	return nil
}

func opEnableUncleanByDefault(c *candidate, _ *traceStep) error {
	c.world.Push(&model.UncleanEnabled{})
	return nil
}

// opConcurrentStateWrite makes the controller's next updates of a state znode meet a version conflict.
func opConcurrentStateWrite(c *candidate, s *traceStep) error {
	tp, err := model.ParseTopicPartition(s.Partition)
	if err != nil {
		return err
	}
	c.concurrentWrites = append(c.concurrentWrites, &concurrentWrite{tp: tp, isr: s.ISR, remaining: s.times()})
	return nil
}

// opZooKeeperFault makes the controller's next ZooKeeper calls of one kind fail.
func opZooKeeperFault(c *candidate, s *traceStep) error {
	if err := engine.ValidateFault(s.ZkOp, s.Error); err != nil {
		return err
	}
	c.faults = append(c.faults, &zkFault{zkOp: s.ZkOp, errorName: s.Error, remaining: s.times()})
	return nil
}
