package engine_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"time"

	"kstate/engine"
	"kstate/internal/zk/server"
	"kstate/model"
)

// A lab (see cases_lab_test.go) is the cluster on which the cases of level "controller" in testdata/scenarios run.
// This file implements the ops with which their steps change the cluster, such as
// {"op": "stop_broker", "broker": 1}. The ops that send a request are in cases_calls_test.go.

// A traceStep is one step of a case. Op determines which other fields apply.
type traceStep struct {
	Op          string          `json:"op"`
	DoNotWait   bool            `json:"do_not_wait"`
	AnswerLater bool            `json:"answer_later"`
	Via         *int32          `json:"via"`
	Broker      int32           `json:"broker"`
	BrokerEpoch string          `json:"broker_epoch"`
	Port        *int32          `json:"port"`
	Rack        *string         `json:"rack"`
	Topic       string          `json:"topic"`
	TopicID     bool            `json:"topic_id"`
	DropTopicID bool            `json:"drop_topic_id"`
	Assignment  json.RawMessage `json:"assignment"`
	Config      json.RawMessage `json:"config"`
	Path        string          `json:"path"`
	Data        json.RawMessage `json:"data"`
	Recursive   bool            `json:"recursive"`
	Partitions  json.RawMessage `json:"partitions"`
	Type        string          `json:"type"`
	Version     *int16          `json:"version"`
	Notify      *bool           `json:"notify"`
	APIs        []string        `json:"apis"`
	API         string          `json:"api"`
	Partition   string          `json:"partition"`
	Error       string          `json:"error"`
	ISR         []int32         `json:"isr"`
	Times       *int            `json:"times"`
	ZkOp        string          `json:"zk_op"`
	Note        string          `json:"note"`
	Assert      engine.Object   `json:"assert"`
	Trace       engine.Object   `json:"trace"`
}

func (s *traceStep) times() int {
	if s.Times == nil {
		return 1
	}
	return *s.Times
}

// clusterOps are the ops that change the cluster. They have no answer.
var clusterOps = map[string]func(*lab, *traceStep) error{
	"start_broker": func(l *lab, s *traceStep) error {
		l.startBroker(s.Broker)
		return nil
	},
	"stop_broker": func(l *lab, s *traceStep) error {
		l.stopBroker(s.Broker)
		return nil
	},
	"start_candidate":    func(l *lab, s *traceStep) error { return l.startCandidate(s.Broker) },
	"stop_candidate":     onCandidate((*lab).stopCandidate),
	"re_register":        reRegister,
	"update_broker_info": updateBrokerInfo,
	"pause_controller": onActive(func(c *candidate, _ *traceStep) error {
		c.paused = true
		return nil
	}),
	"resume_controller": resumeControllers,
	"create_topic":      createTopic,
	"set_topic_znode":   setTopicZnode,
	"write_znode":       writeZnode,
	"delete_znode":      deleteZnode,
	"delete_topic": func(l *lab, s *traceStep) error {
		l.putZnode(model.DeleteTopicPath(s.Topic), nil)
		return nil
	},
	"zk_preferred": zkPreferred,
	"zk_reassign":  zkReassign,
	"auto_rebalance": onActive(func(c *candidate, _ *traceStep) error {
		c.world.Push(&model.AlarmRang{Name: "auto-leader-rebalance"})
		return nil
	}),
	"isr_change":       isrChange,
	"log_dir_event":    logDirEvent,
	"set_topic_config": setTopicConfig,
	"unclean_topic_enabled": onActive(func(c *candidate, s *traceStep) error {
		c.world.Push(&model.UncleanEnabled{Topic: s.Topic})
		return nil
	}),
	"unclean_default_enabled": onActive(func(c *candidate, s *traceStep) error {
		c.world.Push(&model.UncleanEnabled{})
		return nil
	}),
	"hold_responses": holdResponses,
	"release_responses": func(l *lab, s *traceStep) error {
		l.releaseResponses(s.Broker)
		return nil
	},
	"set_response_error":         setResponseError,
	"controller_moves_elsewhere": controllerMovesElsewhere,
	"delete_controller_znode": func(l *lab, s *traceStep) error {
		l.deleteTree(model.ControllerPath)
		return nil
	},
	"expire_session":         expireSession,
	"concurrent_state_write": onActive(concurrentStateWrite),
	"zk_fault":               onActive(opZooKeeperFault),
	"set_config":             setConfig,
	"check":                  func(*lab, *traceStep) error { return nil },
}

func onActive(do func(*candidate, *traceStep) error) func(*lab, *traceStep) error {
	return func(l *lab, s *traceStep) error {
		c := l.active()
		if c == nil {
			return fmt.Errorf("op %s: there is no active controller", s.Op)
		}
		return do(c, s)
	}
}

func onCandidate(do func(*lab, *candidate)) func(*lab, *traceStep) error {
	return func(l *lab, s *traceStep) error {
		c := l.candidate(s.Broker)
		if c == nil {
			return fmt.Errorf("op %s: broker %d runs no controller", s.Op, s.Broker)
		}
		do(l, c)
		return nil
	}
}

func resumeControllers(l *lab, _ *traceStep) error {
	for _, c := range l.candidates {
		c.paused = false
	}
	return nil
}

// reRegister ends the session of a broker and begins the next one at once.
func reRegister(l *lab, s *traceStep) error {
	if c := l.candidate(s.Broker); c != nil {
		return expireSession(l, s)
	}
	l.stopBroker(s.Broker)
	l.startBroker(s.Broker)
	return nil
}

func updateBrokerInfo(l *lab, s *traceStep) error {
	b := l.broker(s.Broker)
	if s.Port != nil {
		b.port = *s.Port
	}
	if s.Rack != nil {
		b.rack = *s.Rack
	}
	l.store.Apply(b.session, server.Set(model.BrokerIDPath(s.Broker), b.registration(), server.AnyVersion))
	return nil
}

// expireSession ends a session. A process that can become the controller opens another
// one; any other broker is gone.
func expireSession(l *lab, s *traceStep) error {
	c := l.candidate(s.Broker)
	if c == nil {
		l.store.Expire(l.broker(s.Broker).session)
		l.broker(s.Broker).up = false
		return nil
	}
	c.world.Expire()
	c.sessionExpired = true
	return nil
}

func createTopic(l *lab, s *traceStep) error {
	partitions, err := parseAssignment(s.Assignment)
	if err != nil {
		return err
	}

	settings, err := parseConfig(s.Config)
	if err != nil {
		return err
	}
	if settings != nil {
		l.putZnode(model.TopicConfigPath(s.Topic), model.EncodeConfig(settings))
	}

	a := model.TopicAssignment{Version: 3, Partitions: partitions}
	if s.TopicID {
		a.ID = l.newTopicID()
	}
	l.putZnode(model.TopicPath(s.Topic), model.EncodeTopic(a))
	return nil
}

func setTopicZnode(l *lab, s *traceStep) error {
	partitions, err := parseAssignment(s.Assignment)
	if err != nil {
		return err
	}

	path := model.TopicPath(s.Topic)
	data, _, _ := l.store.Get(path)
	old, _, err := model.DecodeTopic(path, data)
	if err != nil {
		return err
	}
	if s.DropTopicID {
		old.ID = model.Uuid{}
	}
	l.putZnode(path, model.EncodeTopic(model.TopicAssignment{Version: 3, ID: old.ID, Partitions: partitions}))
	return nil
}

func writeZnode(l *lab, s *traceStep) error {
	var text string
	switch {
	case s.Data == nil:
		l.putZnode(s.Path, nil)
	case json.Unmarshal(s.Data, &text) == nil:
		l.putZnode(s.Path, []byte(text))
	default:
		l.putZnode(s.Path, s.Data)
	}
	return nil
}

func deleteZnode(l *lab, s *traceStep) error {
	if s.Recursive {
		l.deleteTree(s.Path)
		return nil
	}

	if r, _ := l.store.Apply(0, server.Delete(s.Path, server.AnyVersion)); r.Code != server.OK {
		return fmt.Errorf("delete %s: %v", s.Path, r.Code)
	}
	return nil
}

func zkPreferred(l *lab, s *traceStep) error {
	tps, err := partitionList(s.Partitions)
	if err != nil {
		return err
	}
	l.putZnode(model.PreferredReplicaElectionPath, model.EncodePreferredReplicaElection(tps))
	return nil
}

func zkReassign(l *lab, s *traceStep) error {
	targets, err := reassignTargets(s.Partitions)
	if err != nil {
		return err
	}

	var list []model.PartitionReassignment
	for _, t := range targets {
		list = append(list, model.PartitionReassignment{TopicPartition: t.TopicPartition, Replicas: t.Target})
	}
	l.putZnode(model.ReassignPartitionsPath, model.EncodeReassignPartitions(list))
	return nil
}

// isrChange is what a leader does without AlterPartition: it writes its state and creates
// a notification.
func isrChange(l *lab, s *traceStep) error {
	targets, err := reassignTargets(s.Partitions)
	if err != nil {
		return err
	}

	var tps []model.TopicPartition
	for _, t := range targets {
		l.writeStateAsLeader(t.TopicPartition, t.Target)
		tps = append(tps, t.TopicPartition)
	}
	if s.Notify == nil || *s.Notify {
		l.store.Apply(0, server.Create(model.IsrChangePath(""), model.EncodeIsrChange(tps), server.Sequential))
	}
	return nil
}

func logDirEvent(l *lab, s *traceStep) error {
	l.store.Apply(0, server.Create(model.LogDirEventPath(""), model.EncodeLogDirEvent(s.Broker), server.Sequential))
	return nil
}

func setTopicConfig(l *lab, s *traceStep) error {
	settings, err := parseConfig(s.Config)
	if err != nil {
		return err
	}
	l.putZnode(model.TopicConfigPath(s.Topic), model.EncodeConfig(settings))
	return nil
}

func holdResponses(l *lab, s *traceStep) error {
	for _, api := range s.APIs {
		l.broker(s.Broker).heldAPIs[api] = true
	}
	return nil
}

func setResponseError(l *lab, s *traceStep) error {
	code, err := model.ParseKafkaError(s.Error)
	if err != nil {
		return err
	}
	l.broker(s.Broker).errors[errorScope{api: s.API, partition: s.Partition}] = code
	return nil
}

// controllerMovesElsewhere makes another process the controller.
func controllerMovesElsewhere(l *lab, s *traceStep) error {
	session, _ := l.store.CreateSession(time.Hour)
	data, _, _ := l.store.Get(model.ControllerEpochPath)
	epoch, err := model.DecodeControllerEpoch(model.ControllerEpochPath, data)
	if err != nil {
		return err
	}

	rs, _ := l.store.Multi(session, []server.Op{
		server.Delete(model.ControllerPath, server.AnyVersion),
		server.Create(model.ControllerPath, engine.ControllerZnode(s.Broker), server.Ephemeral),
		server.Set(model.ControllerEpochPath, model.EncodeControllerEpoch(epoch+1), server.AnyVersion)})
	for _, r := range rs {
		if r.Code != server.OK {
			return fmt.Errorf("move the controller to %d: %v", s.Broker, r.Code)
		}
	}
	return nil
}

func concurrentStateWrite(c *candidate, s *traceStep) error {
	tp, err := model.ParseTopicPartition(s.Partition)
	if err != nil {
		return err
	}
	c.concurrentWrites = append(c.concurrentWrites, &concurrentWrite{tp, s.ISR, s.times()})
	return nil
}

func opZooKeeperFault(c *candidate, s *traceStep) error {
	if err := engine.ValidateFault(s.ZkOp, s.Error); err != nil {
		return err
	}
	c.faults = append(c.faults, &zkFault{s.ZkOp, s.Error, s.times()})
	return nil
}

func setConfig(l *lab, s *traceStep) error {
	settings, err := parseConfig(s.Config)
	maps.Copy(l.config, settings)
	return err
}
