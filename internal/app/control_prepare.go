package app

import (
	"context"
	"fmt"

	"kstate/engine"
	"kstate/internal/cluster/source"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// Before kstate joins the controller election, it checks that the cluster can have a ZooKeeper-mode
// controller, and that kstate can be that controller.

// prepare checks the cluster, creates the chroot if it is missing, and chooses the controller's ID. It
// also stores the settings that the brokers report. Its own connection is read-only.
func (c *Control) prepare(ctx context.Context) (identity controllerIdentity, err error) {
	opt := c.opt.ZooKeeper
	opt.Gate = zkwatch.ReadOnly()
	ctx, cancel := context.WithTimeout(ctx, opt.SessionTimeout)
	defer cancel()
	conn, err := zkwatch.Dial(ctx, opt)
	if err != nil {
		return identity, source.DialError(err)
	}
	defer conn.Close()
	defer func() {
		// If the connection has given up, its reason explains more than the read that failed.
		if cause := conn.GaveUp(); err != nil && cause != nil {
			err = source.Unknown(cause)
		}
	}()

	zr := &znodeReader{conn}
	if err := zr.refuseKRaft(); err != nil {
		return identity, err
	}
	// Check the chroot first, so that nothing is created under a wrong one.
	if err := source.CheckChroot(ctx, conn); err != nil {
		return identity, err
	}
	if err := c.makeChroot(ctx, conn); err != nil {
		return identity, err
	}
	if opt.SetACL {
		identity.loginWarnings, err = zr.checkLogin(ctx, opt)
		if err != nil {
			return identity, err
		}
	}

	identity.id, err = zr.chooseID(c.opt.ID, c.opt.Settings.Engine)
	if err != nil {
		return identity, err
	}

	known := c.settings.query(context.WithoutCancel(ctx), zr) // it has a timeout of its own
	c.settings.current.Store(known)
	identity.brokerConfig, err = zr.dynamicSettings(known.Engine.BrokerConfig, identity.id)
	if err != nil {
		return identity, err
	}
	identity.clusterID, err = zr.clusterID()
	return identity, err
}

// refuseKRaft returns an error if a KRaft controller leads the cluster or is migrating it, because
// the cluster must not have a ZooKeeper-mode controller then. It also checks that the controller
// epoch and the features can be decoded.
func (zr *znodeReader) refuseKRaft() error {
	znodes, err := zr.get(znode.ControllerPath, znode.MigrationPath, znode.ControllerEpochPath, znode.FeaturePath)
	if err != nil {
		return err
	}

	if z, ok := znodes[znode.ControllerPath]; ok {
		controller, err := znode.DecodeControllerRegistration(znode.ControllerPath, z.Data)
		if err == nil && controller.IsKRaft() {
			return fmt.Errorf("KRaft controller %d leads this cluster (%s, epoch %d), so it has no ZooKeeper controller any more",
				controller.Broker, znode.ControllerPath, controller.KRaftEpoch)
		}
	}
	if z, ok := znodes[znode.MigrationPath]; ok && z.Data != nil {
		migration, err := znode.DecodeMigration(znode.MigrationPath, z.Data)
		if err != nil {
			return unstartable(err)
		}
		if migration.KRaftControllerID >= 0 {
			return fmt.Errorf("KRaft controller %d is migrating this cluster (%s): kstate cannot take part in that",
				migration.KRaftControllerID, znode.MigrationPath)
		}
	}

	if z, ok := znodes[znode.ControllerEpochPath]; ok {
		if _, err := znode.DecodeControllerEpoch(znode.ControllerEpochPath, z.Data); err != nil {
			return unstartable(err)
		}
	}
	if z, ok := znodes[znode.FeaturePath]; ok {
		if _, err := znode.DecodeFeatures(znode.FeaturePath, z.Data); err != nil {
			return unstartable(err)
		}
	}
	return nil
}

// unstartable wraps the error for a znode so broken that Kafka's own controller could not start either.
func unstartable(err error) error {
	return fmt.Errorf("no controller can start on this tree: %w", err)
}

// dynamicSettings returns the static configs, overridden by the dynamic configs for this ID and for
// all brokers. Like a broker that starts, it fails if one of those znodes can't be decoded.
// Kafka: DynamicBrokerConfig.initialize.
func (zr *znodeReader) dynamicSettings(static map[string]string, id int32) (map[string]string, error) {
	znodes, err := zr.get(znode.BrokerConfigPath(id), znode.BrokerDefaultConfigPath())
	if err != nil {
		return nil, err
	}
	for path, z := range znodes {
		if _, err := znode.DecodeConfig(path, z.Data); err != nil {
			return nil, unstartable(err)
		}
	}
	return engine.WithDynamicSettings(static, id, func(path string) []byte { return znodes[path].Data }), nil
}
