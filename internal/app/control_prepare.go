package app

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"kstate/engine"
	"kstate/internal/cluster/source"
	"kstate/internal/kafka/security"
	"kstate/model"
	"kstate/zkwatch"
)

// This file has the steps that come before kstate joins the controller election. They check that the
// cluster can have a ZooKeeper-mode controller, choose an ID that no broker uses, and create the
// znodes that a broker would create when it starts.

// firstOwnID is the first ID that kstate tries for its controller. Kafka's generated broker IDs
// begin right after it, so the next ones may be taken.
const firstOwnID = 1000

// A TakenError reports that the ID requested for kstate's controller already belongs to a broker.
type TakenError struct {
	ID  int32
	Why string
}

func (e *TakenError) Error() string { return fmt.Sprintf("%d: %s", e.ID, e.Why) }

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
		if err := zr.refuseOtherIdentity(ctx); err != nil {
			return identity, err
		}
	}

	identity.id, err = zr.chooseID(c.opt.ID, c.opt.Settings.Engine.InterBrokerListener)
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
	znodes, err := zr.get(model.ControllerPath, model.MigrationPath, model.ControllerEpochPath, model.FeaturePath)
	if err != nil {
		return err
	}

	if z, ok := znodes[model.ControllerPath]; ok {
		controller, err := model.DecodeControllerRegistration(model.ControllerPath, z.Data)
		if err == nil && controller.IsKRaft() {
			return fmt.Errorf("KRaft controller %d leads this cluster (%s, epoch %d), so it has no ZooKeeper controller any more",
				controller.Broker, model.ControllerPath, controller.KRaftEpoch)
		}
	}
	if z, ok := znodes[model.MigrationPath]; ok && z.Data != nil {
		migration, err := model.DecodeMigration(model.MigrationPath, z.Data)
		if err != nil {
			return unstartable(err)
		}
		if migration.KRaftControllerID >= 0 {
			return fmt.Errorf("KRaft controller %d is migrating this cluster (%s): kstate cannot take part in that",
				migration.KRaftControllerID, model.MigrationPath)
		}
	}

	if z, ok := znodes[model.ControllerEpochPath]; ok {
		if _, err := model.DecodeControllerEpoch(model.ControllerEpochPath, z.Data); err != nil {
			return unstartable(err)
		}
	}
	if z, ok := znodes[model.FeaturePath]; ok {
		if _, err := model.DecodeFeatures(model.FeaturePath, z.Data); err != nil {
			return unstartable(err)
		}
	}
	return nil
}

// unstartable wraps the error for a znode so broken that Kafka's own controller could not start either.
func unstartable(err error) error {
	return fmt.Errorf("no controller can start on this tree: %w", err)
}

// refuseOtherIdentity returns an error if ZooKeeper knows kstate and the brokers under different
// identities. A super user could still act as the controller, but would create znodes that the
// brokers can't change. The ACL of a broker's registration shows the brokers' identities.
func (zr *znodeReader) refuseOtherIdentity(ctx context.Context) error {
	ids, err := zr.children(model.BrokerIDsPath)
	if err != nil {
		return err
	}
	path := model.BrokerIDsPath
	if len(ids) > 0 {
		path += "/" + ids[0]
	}
	brokers, err := zr.conn.Identities(ctx, path)
	if err != nil {
		return source.Unknown(err)
	}
	if len(brokers) == 0 {
		return nil
	}

	own := zr.conn.WhoAmI(ctx)
	if own == nil || slices.ContainsFunc(own, func(id string) bool { return slices.Contains(brokers, id) }) {
		return nil
	}
	return fmt.Errorf("the brokers could not change the znodes that kstate would create: ZooKeeper knows them as %s, and kstate as %s. "+
		"Authenticate as they do, by passing their files with --properties and --jaas",
		strings.Join(brokers, ", "), strings.Join(own, ", "))
}

// chooseID returns the wanted ID, or a TakenError if that isn't free. If wanted is negative, it
// returns the first free ID from firstOwnID on.
func (zr *znodeReader) chooseID(wanted int32, interBrokerListener string) (int32, error) {
	taken := takenIDs{}
	if err := taken.addReplicaHosts(zr); err != nil {
		return 0, err
	}
	if err := taken.addRegistered(zr, interBrokerListener); err != nil {
		return 0, err
	}

	if wanted >= 0 {
		if why, isTaken := taken[wanted]; isTaken {
			return 0, &TakenError{ID: wanted, Why: why}
		}
		return wanted, nil
	}

	// If the controller is another kstate, its ID may be in no znode but /controller.
	controller, err := zr.controllerID()
	if err != nil {
		return 0, err
	}
	for id := int32(firstOwnID); ; id++ {
		if _, isTaken := taken[id]; !isTaken && id != controller {
			return id, nil
		}
	}
}

// takenIDs maps each broker ID that is in use to a sentence that says how it is used.
type takenIDs map[int32]string

// addReplicaHosts adds the IDs that replicas are assigned to. It fails if a topic's znode is invalid.
func (taken takenIDs) addReplicaHosts(zr *znodeReader) error {
	topics, err := zr.topics()
	if err != nil {
		return err
	}

	for _, z := range topics {
		assignment, _, err := model.DecodeTopic(z.Path, z.Data)
		if err != nil {
			return unstartable(err)
		}
		for _, p := range assignment.Partitions {
			for _, id := range p.Replicas {
				taken[id] = fmt.Sprintf("a broker with this id has replicas, for example of %s-%d", model.ChildName(z.Path), p.Partition)
			}
		}
	}
	return nil
}

// addRegistered adds the IDs of the live brokers. It fails if a registration is invalid or lacks the
// inter-broker listener.
func (taken takenIDs) addRegistered(zr *znodeReader, interBrokerListener string) error {
	names, err := zr.children(model.BrokerIDsPath)
	if err != nil {
		return err
	}
	paths := make([]string, len(names))
	for i, name := range names {
		paths[i] = model.BrokerIDsPath + "/" + name
	}
	znodes, err := zr.get(paths...)
	if err != nil {
		return err
	}

	for i, path := range paths {
		z, ok := znodes[path]
		if !ok {
			continue // the broker has left since it was listed
		}
		id, ok := model.ParseID(names[i])
		if !ok {
			return unstartable(fmt.Errorf("%s: %q is not a broker id", path, names[i]))
		}
		registration, err := model.DecodeBroker(path, z.Data)
		if err != nil {
			return unstartable(err)
		}
		if _, ok := registration.Endpoint(interBrokerListener); !ok {
			return wrongListeners(id, registration.Broker, interBrokerListener)
		}
		taken[id] = "a broker with this id is registered"
	}
	return nil
}

// wrongListeners returns the error for a broker that lacks the inter-broker listener. The error
// lists the flags that kstate needs to control a broker with b's listeners.
func wrongListeners(id int32, b model.Broker, interBrokerListener string) error {
	var flags, protocols []string
	allPlaintext := true
	for _, e := range b.Endpoints {
		flags = append(flags, "--listener "+e.Listener+"://HOST:PORT")
		protocols = append(protocols, e.Listener+":"+e.Protocol)
		if security.Protocol(e.Protocol) != security.Plaintext {
			allPlaintext = false
		}
	}

	settings := "a broker's server.properties with --properties"
	if allPlaintext {
		settings += fmt.Sprintf(", or else --override listener.security.protocol.map=%s --override inter.broker.listener.name=NAME",
			strings.Join(protocols, ","))
	}
	return fmt.Errorf("broker %d has no listener %s (inter.broker.listener.name), only %s. Pass %s, and %s",
		id, interBrokerListener, joinEndpoints(b), strings.Join(flags, " "), settings)
}

// dynamicSettings returns the static configs, overridden by the dynamic configs for this ID and for
// all brokers. Like a broker that starts, it fails if one of those znodes can't be decoded.
// Kafka: DynamicBrokerConfig.initialize.
func (zr *znodeReader) dynamicSettings(static map[string]string, id int32) (map[string]string, error) {
	znodes, err := zr.get(model.BrokerConfigPath(id), model.BrokerDefaultConfigPath())
	if err != nil {
		return nil, err
	}
	for path, z := range znodes {
		if _, err := model.DecodeConfig(path, z.Data); err != nil {
			return nil, unstartable(err)
		}
	}
	return engine.WithDynamicSettings(static, id, func(path string) []byte { return znodes[path].Data }), nil
}

// makeChroot creates the chroot if it is missing, as the first broker of a cluster does. For that,
// it opens a second connection, which has no chroot and may write nothing else.
func (c *Control) makeChroot(ctx context.Context, conn *zkwatch.Conn) error {
	address := conn.Address()
	chroot := address.Chroot
	if chroot == "" {
		return nil
	}

	// On conn, the path "/" is the chroot itself.
	result := conn.Do(&model.Call{Purpose: "look", Ops: []model.Op{{Kind: model.OpExists, Path: "/"}}})
	if len(result.Ops) == 1 && result.Ops[0].Code == model.CodeOK {
		return nil
	}
	if len(result.Ops) != 1 || result.Ops[0].Code != model.CodeNoNode {
		return source.Unknown(fmt.Errorf("exists %s: ZooKeeper returned %s", chroot, result.Ops[0].Code))
	}

	opt := c.opt.ZooKeeper
	opt.Servers = strings.Join(address.Servers, ",")
	opt.Gate = zkwatch.Admin()
	rootConn, err := zkwatch.Dial(ctx, opt)
	if err != nil {
		return source.Unknown(err)
	}
	defer rootConn.Close()

	// For the chroot /a/b, create /a and then /a/b.
	path := ""
	for name := range strings.SplitSeq(strings.TrimPrefix(chroot, "/"), "/") {
		path += "/" + name
		if err := createIfMissing(ctx, rootConn, path); err != nil {
			return err
		}
	}
	return nil
}

// createIfMissing creates a znode without data, unless it exists.
func createIfMissing(ctx context.Context, conn *zkwatch.Conn, path string) error {
	op := model.Op{Kind: model.OpCreate, Path: path}
	for {
		if err := conn.Gate().Permit(op); err != nil {
			return err
		}
		result := conn.Do(&model.Call{Purpose: "create_chroot", Ops: []model.Op{op}})
		if len(result.Ops) != 1 {
			return source.Unknown(fmt.Errorf("create %s: ZooKeeper returned %s", path, result.Code))
		}

		code := result.Ops[0].Code
		if code == model.CodeOK || code == model.CodeNodeExists {
			return nil
		}
		// Retrying is safe even if the lost request has created the znode.
		retry := code == model.CodeConnectionLoss && ctx.Err() == nil
		if !retry {
			return source.Unknown(fmt.Errorf("create %s: ZooKeeper returned %s", path, code))
		}
	}
}

// makePersistentPaths creates the paths that every broker creates when it starts. They are at most
// two levels deep. Each level gets a call of its own, because the requests of one call may be
// repeated out of order after a broken connection.
func makePersistentPaths(conn *zkwatch.Conn) error {
	var topLevel, secondLevel []model.Op
	for _, path := range model.PersistentPaths() {
		parent := model.ParentPath(path)
		if parent == "/" {
			topLevel = append(topLevel, model.Op{Kind: model.OpCreate, Path: path})
			continue
		}
		topLevel = append(topLevel, model.Op{Kind: model.OpCreate, Path: parent})
		secondLevel = append(secondLevel, model.Op{Kind: model.OpCreate, Path: path})
	}

	var errs []error
	for _, ops := range [][]model.Op{topLevel, secondLevel} {
		result := conn.Do(&model.Call{Purpose: "create_persistent_paths", Ops: ops})
		if len(result.Ops) != len(ops) {
			return source.Unknown(fmt.Errorf("creating the paths of a cluster: ZooKeeper returned %s", result.Code))
		}
		for i, op := range ops {
			if code := result.Ops[i].Code; code != model.CodeOK && code != model.CodeNodeExists {
				errs = append(errs, fmt.Errorf("create %s: ZooKeeper returned %s", op.Path, code))
			}
		}
	}
	return errors.Join(errs...)
}
