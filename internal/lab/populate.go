package lab

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"kstate/internal/util/progress"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// populate writes the initial znodes and starts the brokers. A lab starts in one of these ways:
//   - Without brokers, it only serves Options.Znodes or the existing data.
//   - With Options.Znodes, it is a copy of another cluster, whose brokers it replaces.
//   - If the data directory already holds a cluster, it continues that cluster.
//   - Otherwise it is a new cluster, and creates the initial topics unless Options.NoTopics is set.
func (l *Lab) populate(ctx context.Context) error {
	isEmpty := l.isFresh()
	zooKeeperOnly := l.opt.Brokers == 0
	isCopy := l.opt.Znodes != nil
	switch {
	case zooKeeperOnly && isEmpty:
		return l.load(ctx, l.opt.Znodes)
	case zooKeeperOnly:
		return nil
	case isCopy && isEmpty:
		return l.populateCopy(ctx)
	case isCopy:
		return l.opt.notEmpty()
	}

	ids := make([]int32, 0, l.opt.Brokers)
	for i := range l.opt.Brokers {
		ids = append(ids, int32(i+1))
	}
	if err := l.ensureTopLevelPaths(); err != nil {
		return err
	}
	if isEmpty && !l.opt.NoTopics {
		if err := l.createInitialTopics(ids); err != nil {
			return err
		}
		l.preloadRecords()
	}
	return l.startBrokers(ctx, ids)
}

// populateCopy loads Options.Znodes, and starts a simulated broker for each one registered there.
func (l *Lab) populateCopy(ctx context.Context) error {
	copied := prepareCopy(l.opt.Znodes, l.opt.Listener)
	l.standIns = copied.standIns
	l.listener = copied.listener

	if err := l.load(ctx, copied.znodes); err != nil {
		return err
	}
	if err := l.ensureTopLevelPaths(); err != nil {
		return err
	}
	return l.startBrokers(ctx, copied.brokerIDs)
}

func (l *Lab) ensureTopLevelPaths() error {
	for _, path := range znode.PersistentPaths() {
		if err := l.ensureZnode(path, nil); err != nil {
			return err
		}
	}
	return nil
}

func (l *Lab) load(ctx context.Context, znodes []server.Znode) error {
	task := progress.Begin(ctx, "filling the lab's ZooKeeper", progress.Znodes)
	defer task.End()
	return l.embedded.store.LoadCounting(znodes, func(done int) error {
		task.Set(done, len(znodes))
		return ctx.Err()
	})
}

// createInitialTopics creates Options.Topics on the given brokers, or else the default topics.
func (l *Lab) createInitialTopics(ids []int32) error {
	if l.opt.Topics == nil {
		return l.createDefaultTopics(len(ids))
	}

	for _, t := range l.opt.Topics {
		if t.Assignment == nil {
			assignment, err := assignRoundRobin(ids, firstPartition, t.Partitions, t.ReplicationFactor)
			if err != nil {
				return fmt.Errorf("topic %s: %w", t.Topic, err)
			}
			t.Assignment = assignment
		}
		if _, err := l.createTopic(t); err != nil {
			return err
		}
	}
	return nil
}

// createDefaultTopics creates orders, clicks and Options.RiskyTopic. Their assignments are designed
// for three brokers. With fewer, the partitions have fewer replicas.
func (l *Lab) createDefaultTopics(brokers int) error {
	replicas := func(ids ...int32) []int32 {
		existing := slices.DeleteFunc(ids, func(id int32) bool { return int(id) > brokers })
		if len(existing) == 0 {
			return []int32{1}
		}
		return existing
	}
	topics := []command.CreateTopic{
		{Topic: "orders", Assignment: [][]int32{replicas(1, 2, 3), replicas(2, 3, 1), replicas(3, 1, 2)}},
		{Topic: "clicks", Assignment: [][]int32{replicas(1, 2), replicas(2, 1)}},
		{
			Topic:      cmp.Or(l.opt.RiskyTopic, "unclean"),
			Assignment: [][]int32{replicas(2, 3)},
			Config:     map[string]string{model.UncleanSetting: "true"},
		},
	}

	for _, t := range topics {
		if _, err := l.createTopic(t); err != nil {
			return err
		}
	}
	return nil
}

// preloadRecords gives each assigned replica a log with Options.Records records. The brokers must not
// be running yet.
func (l *Lab) preloadRecords() {
	if l.opt.Records == 0 {
		return
	}

	l.eachReplica(func(r model.Replica) {
		if b := l.brokers.Broker(r.Broker); b != nil {
			b.Preload(r.TopicPartition, l.opt.Records)
		}
	})
}

// startBrokers creates and starts the given brokers. It also creates the spare brokers and any others
// that have replicas, but leaves them stopped.
func (l *Lab) startBrokers(ctx context.Context, ids []int32) error {
	others := append(l.assignedBrokers(), l.opt.Spare...)
	others = model.Without(others, l.opt.NoBrokers)
	others = slices.DeleteFunc(others, func(id int32) bool { return id < 0 })
	all := model.Distinct(slices.Concat(ids, others))

	task := progress.Begin(ctx, "starting", progress.Brokers)
	defer task.End()
	for i, id := range all {
		task.Set(i, len(all))
		canceled := ctx.Err()
		addErr := l.addBroker(id)
		if err := cmp.Or(canceled, addErr); err != nil {
			return err
		}
	}
	task.Set(len(all), len(all))

	if len(ids) == 0 {
		return nil
	}
	return l.brokers.Start(ctx, ids...)
}

// assignedBrokers returns the sorted IDs of the brokers that have replicas, as found by eachReplica.
func (l *Lab) assignedBrokers() []int32 {
	ids := map[int32]bool{}
	l.eachReplica(func(r model.Replica) { ids[r.Broker] = true })
	return slices.Sorted(maps.Keys(ids))
}

// eachReplica calls visit for each assigned replica. It skips topic znodes that it cannot read.
func (l *Lab) eachReplica(visit func(model.Replica)) {
	for _, topic := range l.topics() {
		a, err := l.readTopic(topic)
		if err != nil {
			continue
		}

		for i := range a.Partitions {
			p := &a.Partitions[i]
			for _, id := range p.Replicas {
				visit(model.Replica{TopicPartition: model.TP(topic, p.Partition), Broker: id})
			}
		}
	}
}
