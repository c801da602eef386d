package broker

import (
	"errors"
	"fmt"

	"github.com/go-zookeeper/zk"

	"kstate/model/znode"
)

// withChroot prefixes a znode's path with the cluster's chroot.
func (proc *process) withChroot(p string) string { return znode.JoinChroot(proc.cluster.cfg.Chroot, p) }

// ensureTopLevelPaths creates Kafka's persistent znodes and the cluster ID. If a broker has done so
// before, it only checks that they still exist, because ZooKeeper may have restarted without its data.
//
// Kafka: KafkaZkClient.createTopLevelPaths, createOrGetClusterId.
func (proc *process) ensureTopLevelPaths() error {
	c := proc.cluster
	var createdBefore bool
	c.withLock(func() { createdBefore = c.id != "" })
	if createdBefore {
		path := proc.withChroot(znode.BrokerIDsPath)
		exists, _, err := proc.session.conn.Exists(path)
		if err != nil {
			return fmt.Errorf("look at %s: %w", path, err)
		}
		if exists {
			return nil
		}
	}

	for _, p := range znode.PersistentPaths() {
		if err := proc.makePath(proc.withChroot(p), nil); err != nil {
			return err
		}
	}
	id, err := proc.createOrGetClusterID()
	if err != nil {
		return err
	}
	c.update(func() { c.id = id })
	return nil
}

func (proc *process) createOrGetClusterID() (string, error) {
	path := proc.withChroot(znode.ClusterIDPath)
	if err := proc.makePath(path, znode.EncodeClusterID(proc.cluster.cfg.ClusterID)); err != nil {
		return "", err
	}
	data, _, err := proc.session.conn.Get(path)
	if err != nil {
		return "", fmt.Errorf("read %s: %w", path, err)
	}
	return znode.DecodeClusterID(path, data)
}

// makePath creates a persistent znode and any missing ancestors. It leaves an existing znode unchanged.
func (proc *process) makePath(path string, data []byte) error {
	_, err := proc.session.conn.Create(path, data, zk.FlagPersistent, zk.WorldACL(zk.PermAll))
	if errors.Is(err, zk.ErrNoNode) {
		if err := proc.makePath(znode.ParentPath(path), nil); err != nil {
			return err
		}
		_, err = proc.session.conn.Create(path, data, zk.FlagPersistent, zk.WorldACL(zk.PermAll))
	}
	if err != nil && !errors.Is(err, zk.ErrNodeExists) {
		return fmt.Errorf("create %s: %w", path, err)
	}
	return nil
}
