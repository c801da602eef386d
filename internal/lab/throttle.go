package lab

import (
	"errors"
	"slices"

	"kstate/internal/config/throttle"
	"kstate/model"
	"kstate/model/znode"
)

// This file has the commands that change the throttle of reassignments, as kstate reassign --throttle does.

func (l *Lab) setThrottle(rate throttle.Rate) (string, error) {
	configs, running, err := l.readThrottles()
	if err != nil {
		return "", err
	}
	if len(running) == 0 {
		return "", errors.New("no partition is being reassigned")
	}

	if err := l.editConfigs(configs.Set(running, running.Brokers(), rate)); err != nil {
		return "", err
	}
	return "throttled the reassignments to " + rate.String(), nil
}

func (l *Lab) removeThrottle(topic string) (string, error) {
	configs, running, err := l.readThrottles()
	if err != nil {
		return "", err
	}
	edits := configs.RemoveTopics([]string{topic}, running)
	if len(edits) == 0 {
		return "", errors.New("no throttle of topic " + topic + " is left over")
	}

	if err := l.editConfigs(slices.Concat(edits, configs.RemoveRates(edits))); err != nil {
		return "", err
	}
	return "removed the throttle of topic " + topic, nil
}

// readThrottles returns the configs of all topics and brokers, and the running reassignments.
func (l *Lab) readThrottles() (configs throttle.Configs, running throttle.Moves, err error) {
	configs = throttle.Configs{Topics: map[string]throttle.Config{}, Brokers: map[int32]throttle.Config{}}
	running = throttle.Moves{}

	topics, _, _ := l.zk.Children(znode.TopicsPath)
	for _, topic := range topics {
		data, _, _ := l.zk.Get(znode.TopicPath(topic))
		assignment, _, _ := znode.DecodeTopic(znode.TopicPath(topic), data) // an invalid topic moves nothing
		for _, p := range assignment.Partitions {
			if p.IsBeingReassigned() {
				running.Add(model.TP(topic, p.Partition), p.ReplicaAssignment, p.Target())
			}
		}

		if configs.Topics[topic], err = l.readConfig(znode.TopicConfigPath(topic)); err != nil {
			return configs, nil, err
		}
	}

	names, _, _ := l.zk.Children(znode.ConfigBrokersPath)
	for _, name := range names {
		id, isBroker := znode.ParseID(name)
		if !isBroker {
			continue
		}
		if configs.Brokers[id], err = l.readConfig(znode.BrokerConfigPath(id)); err != nil {
			return configs, nil, err
		}
	}
	return configs, running, nil
}

func (l *Lab) editConfigs(edits []throttle.Edit) error {
	for _, edit := range edits {
		old, err := l.readConfig(edit.Path())
		if err != nil {
			return err
		}
		if err := l.writeConfig(edit.EntityType, edit.Name, edit.Apply(old)); err != nil {
			return err
		}
	}
	return nil
}
