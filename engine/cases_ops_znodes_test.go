package engine_test

import (
	"encoding/json"
	"fmt"

	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// This file implements the steps of recorded scenarios in which an admin tool or a broker writes to
// ZooKeeper, such as {"op": "delete_topic", "topic": "t"}. clusterOps, in cases_ops_test.go, maps the
// ops' names to these functions. A lab is the simulated cluster on which the scenario runs.

func opCreateTopic(l *lab, s *traceStep) error {
	partitions, err := parseAssignment(s.Assignment)
	if err != nil {
		return err
	}
	if s.Config != nil {
		if err := opSetTopicConfig(l, s); err != nil {
			return err
		}
	}

	topic := znode.TopicAssignment{Version: 3, Partitions: partitions}
	if s.TopicID {
		topic.ID = l.newTopicID()
	}
	l.putZnode(znode.TopicPath(s.Topic), znode.EncodeTopic(topic))
	return nil
}

// opSetTopicZnode replaces a topic's assignment. It keeps the topic's ID, unless the step drops it.
func opSetTopicZnode(l *lab, s *traceStep) error {
	partitions, err := parseAssignment(s.Assignment)
	if err != nil {
		return err
	}
	path := znode.TopicPath(s.Topic)
	data, _, _ := l.store.Get(path)
	old, _, err := znode.DecodeTopic(path, data)
	if err != nil {
		return err
	}

	topic := znode.TopicAssignment{Version: 3, Partitions: partitions}
	if !s.DropTopicID {
		topic.ID = old.ID
	}
	l.putZnode(path, znode.EncodeTopic(topic))
	return nil
}

func opSetTopicConfig(l *lab, s *traceStep) error {
	settings, err := parseConfig(s.Config)
	if err != nil {
		return err
	}
	l.putZnode(znode.TopicConfigPath(s.Topic), znode.EncodeConfig(settings))
	return nil
}

// opDeleteTopic marks a topic for deletion.
func opDeleteTopic(l *lab, s *traceStep) error {
	l.putZnode(znode.DeleteTopicPath(s.Topic), nil)
	return nil
}

// opWriteZnode writes the step's "data". A JSON string is written without its quotes, so that a case
// can store malformed JSON.
func opWriteZnode(l *lab, s *traceStep) error {
	data := []byte(s.Data)
	var text string
	if json.Unmarshal(s.Data, &text) == nil {
		data = []byte(text)
	}
	l.putZnode(s.Path, data)
	return nil
}

func opDeleteZnode(l *lab, s *traceStep) error {
	if s.Recursive {
		l.deleteTree(s.Path)
		return nil
	}

	result, _ := l.store.Apply(0, server.Delete(s.Path, server.AnyVersion))
	if result.Code != server.OK {
		return fmt.Errorf("deleting %s: %v", s.Path, result.Code)
	}
	return nil
}

func opWriteElectionZnode(l *lab, s *traceStep) error {
	tps, err := partitionList(s.Partitions)
	if err != nil {
		return err
	}
	l.putZnode(znode.PreferredReplicaElectionPath, znode.EncodePreferredReplicaElection(tps))
	return nil
}

func opWriteReassignmentZnode(l *lab, s *traceStep) error {
	targets, err := reassignTargets(s.Partitions)
	if err != nil {
		return err
	}

	var request []znode.PartitionReassignment
	for _, p := range targets {
		request = append(request, znode.PartitionReassignment{TopicPartition: p.TopicPartition, Replicas: p.Target})
	}
	l.putZnode(znode.ReassignPartitionsPath, znode.EncodeReassignPartitions(request))
	return nil
}

// opChangeISR changes ISRs as leaders did before AlterPartition: it writes the state znodes, and
// then a notification for the controller.
func opChangeISR(l *lab, s *traceStep) error {
	newISRs, err := reassignTargets(s.Partitions) // the same form: a list of brokers for each partition
	if err != nil {
		return err
	}

	var changed []model.TopicPartition
	for _, p := range newISRs {
		l.writeStateAsLeader(p.TopicPartition, p.Target)
		changed = append(changed, p.TopicPartition)
	}
	if s.Notify == nil || *s.Notify {
		l.store.Apply(0, server.Create(znode.IsrChangePath(""), znode.EncodeIsrChange(changed), server.Sequential))
	}
	return nil
}

// opLogDirEvent makes a broker report a failed log directory.
func opLogDirEvent(l *lab, s *traceStep) error {
	l.store.Apply(0, server.Create(znode.LogDirEventPath(""), znode.EncodeLogDirEvent(s.Broker), server.Sequential))
	return nil
}
