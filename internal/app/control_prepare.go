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

// firstOwnID is the first id to try. Kafka's automatic broker ids begin right after it, so
// the next ones may be taken.
const firstOwnID = 1000

// A TakenError reports that the ID requested for kstate's controller already belongs to a broker.
type TakenError struct {
	ID  int32
	Why string
}

func (e *TakenError) Error() string { return fmt.Sprintf("%d: %s", e.ID, e.Why) }

// prepare checks whether the cluster may have a ZooKeeper controller, chooses an id, and
// creates the chroot if it is missing. Its connection can only read.
func (c *Control) prepare(ctx context.Context) (clusterID string, err error) {
	opt := c.opt.ZooKeeper
	opt.Gate = zkwatch.ReadOnly()
	ctx, cancel := context.WithTimeout(ctx, opt.SessionTimeout)
	defer cancel()
	conn, err := zkwatch.Dial(ctx, opt)
	if err != nil {
		return "", source.DialError(err)
	}
	defer conn.Close()
	defer func() {
		if why := conn.GaveUp(); err != nil && why != nil {
			err = source.Unknown(why)
		}
	}()
	zr := &znodeReader{conn}
	if err := zr.refuseKRaft(); err != nil {
		return "", err
	}
	if err := source.CheckChroot(ctx, conn); err != nil { // before anything is created under a wrong chroot
		return "", err
	}
	if err := c.makeChroot(ctx, conn); err != nil {
		return "", err
	}
	if opt.SetACL {
		if err := zr.refuseOtherIdentity(ctx); err != nil {
			return "", err
		}
	}
	if c.id, err = zr.chooseID(c.opt.ID, c.opt.Settings.Engine.InterBrokerListener); err != nil {
		return "", err
	}
	known := c.settings.query(context.WithoutCancel(ctx), zr) // it has a timeout of its own
	c.settings.current.Store(known)
	if c.brokerConfig, err = zr.dynamicSettings(known.Engine.BrokerConfig, c.id); err != nil {
		return "", err
	}
	return zr.clusterID()
}

// refuseOtherIdentity keeps a controller from creating znodes that the brokers could not change after it.
// A super user may do that. A broker's registration shows who the brokers are.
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

// chooseID returns the wanted id if it is free. If that is negative, it returns the first
// free one.
func (zr *znodeReader) chooseID(wanted int32, interBrokerListener string) (int32, error) {
	taken, err := zr.takenIDs(interBrokerListener)
	if err != nil {
		return 0, err
	}
	if wanted >= 0 {
		if why := taken[wanted]; why != "" {
			return 0, &TakenError{wanted, why}
		}
		return wanted, nil
	}
	holder, err := zr.controllerID()
	if err != nil {
		return 0, err
	}
	id := int32(firstOwnID)
	for taken[id] != "" || id == holder {
		id++
	}
	return id, nil
}

// refuseKRaft returns an error if a KRaft controller has the cluster or is taking it over,
// because it must not have a ZooKeeper controller then. It also checks that a controller
// can read the znodes.
func (zr *znodeReader) refuseKRaft() error {
	z, err := zr.get(model.ControllerPath, model.MigrationPath, model.ControllerEpochPath, model.FeaturePath)
	if err != nil {
		return err
	}
	if r, ok := z[model.ControllerPath]; ok {
		reg, err := model.DecodeControllerRegistration(model.ControllerPath, r.Data)
		if err == nil && reg.IsKRaft() {
			return fmt.Errorf("KRaft controller %d leads this cluster (%s, epoch %d), so it has no ZooKeeper controller any more", reg.Broker, model.ControllerPath, reg.KRaftEpoch)
		}
	}
	if r, ok := z[model.MigrationPath]; ok && r.Data != nil {
		m, err := model.DecodeMigration(model.MigrationPath, r.Data)
		if err != nil {
			return unstartable(err)
		}
		if m.KRaftControllerID >= 0 {
			return fmt.Errorf("KRaft controller %d is migrating this cluster (%s): kstate cannot take part in that", m.KRaftControllerID, model.MigrationPath)
		}
	}
	if r, ok := z[model.ControllerEpochPath]; ok {
		if _, err := model.DecodeControllerEpoch(model.ControllerEpochPath, r.Data); err != nil {
			return unstartable(err)
		}
	}
	if r, ok := z[model.FeaturePath]; ok {
		if _, err := model.DecodeFeatures(model.FeaturePath, r.Data); err != nil {
			return unstartable(err)
		}
	}
	return nil
}

// dynamicSettings adds what ZooKeeper has for this broker or for all. A broker can't start
// if one of these znodes can't be decoded.
// Kafka: DynamicBrokerConfig.initialize.
func (zr *znodeReader) dynamicSettings(static map[string]string, id int32) (map[string]string, error) {
	z, err := zr.get(model.BrokerConfigPath(id), model.BrokerDefaultConfigPath())
	if err != nil {
		return nil, err
	}
	for path, r := range z {
		if _, err := model.DecodeConfig(path, r.Data); err != nil {
			return nil, unstartable(err)
		}
	}
	return engine.WithDynamicSettings(static, id, func(path string) []byte { return z[path].Data }), nil
}

func unstartable(err error) error {
	return fmt.Errorf("no controller can start on this tree: %w", err)
}

// takenIDs returns the ids that are not free, because a live broker has them or replicas
// are assigned to them, each with the reason. If a znode is so broken that no controller
// could start, it returns an error.
func (zr *znodeReader) takenIDs(interBrokerListener string) (map[int32]string, error) {
	out := map[int32]string{}
	topics, err := zr.topics()
	if err != nil {
		return nil, err
	}
	for _, z := range topics {
		a, _, err := model.DecodeTopic(z.Path, z.Data)
		if err != nil {
			return nil, unstartable(err)
		}
		for _, p := range a.Partitions {
			for _, b := range p.Replicas {
				out[b] = fmt.Sprintf("a broker with this id has replicas, for example of %s-%d", model.ChildName(z.Path), p.Partition)
			}
		}
	}
	return out, zr.registeredIDs(out, interBrokerListener)
}

func (zr *znodeReader) registeredIDs(out map[int32]string, interBrokerListener string) error {
	names, err := zr.children(model.BrokerIDsPath)
	if err != nil {
		return err
	}
	paths := make([]string, len(names))
	for i, n := range names {
		paths[i] = model.BrokerIDsPath + "/" + n
	}
	z, err := zr.get(paths...)
	if err != nil {
		return err
	}
	for i, path := range paths {
		r, ok := z[path]
		if !ok {
			continue
		}
		id, ok := model.ParseID(names[i])
		if !ok {
			return unstartable(fmt.Errorf("%s: %q is not a broker id", path, names[i]))
		}
		reg, err := model.DecodeBroker(path, r.Data)
		if err != nil {
			return unstartable(err)
		}
		if _, ok := reg.Endpoint(interBrokerListener); !ok {
			return wrongListeners(id, reg.Broker, interBrokerListener)
		}
		out[id] = "a broker with this id is registered"
	}
	return nil
}

// wrongListeners names all that it takes to be the controller of a broker with other listeners.
func wrongListeners(id int32, b model.Broker, interBrokerListener string) error {
	var flags, protocols []string
	secured := false
	for _, e := range b.Endpoints {
		flags = append(flags, "--listener "+e.Listener+"://HOST:PORT")
		protocols = append(protocols, e.Listener+":"+e.Protocol)
		secured = secured || security.Protocol(e.Protocol) != security.Plaintext
	}
	settings := "a broker's server.properties with --properties"
	if !secured {
		settings += fmt.Sprintf(", or else --override listener.security.protocol.map=%s --override inter.broker.listener.name=NAME",
			strings.Join(protocols, ","))
	}
	return fmt.Errorf("broker %d has no listener %s (inter.broker.listener.name), only %s. Pass %s, and %s",
		id, interBrokerListener, endpoints(b), strings.Join(flags, " "), settings)
}

// makeChroot creates the chroot, as the first broker of a cluster does. It uses a
// connection that may write nothing else.
func (c *Control) makeChroot(ctx context.Context, conn *zkwatch.Conn) error {
	address := conn.Address()
	if address.Chroot == "" {
		return nil
	}
	r := conn.Do(&model.Call{Purpose: "look", Ops: []model.Op{{Kind: model.OpExists, Path: "/"}}})
	if len(r.Ops) == 1 && r.Ops[0].Code == model.CodeOK {
		return nil
	}
	if len(r.Ops) != 1 || r.Ops[0].Code != model.CodeNoNode {
		return source.Unknown(fmt.Errorf("exists %s: ZooKeeper returned %s", address.Chroot, r.Ops[0].Code))
	}
	opt := c.opt.ZooKeeper
	opt.Servers, opt.Gate = strings.Join(address.Servers, ","), zkwatch.Admin()
	above, err := zkwatch.Dial(ctx, opt)
	if err != nil {
		return source.Unknown(err)
	}
	defer above.Close()
	for i := 1; i <= len(address.Chroot); i++ {
		if i < len(address.Chroot) && address.Chroot[i] != '/' {
			continue
		}
		if err := createOnce(ctx, above, address.Chroot[:i]); err != nil {
			return err
		}
	}
	return nil
}

// createOnce creates a znode without data, unless it exists.
func createOnce(ctx context.Context, conn *zkwatch.Conn, path string) error {
	op := model.Op{Kind: model.OpCreate, Path: path}
	for {
		if err := conn.Gate().Permit(op); err != nil {
			return err
		}
		r := conn.Do(&model.Call{Purpose: "create_chroot", Ops: []model.Op{op}})
		if len(r.Ops) != 1 {
			return source.Unknown(fmt.Errorf("create %s: ZooKeeper returned %s", path, r.Code))
		}
		switch code := r.Ops[0].Code; code {
		case model.CodeOK, model.CodeNodeExists:
			return nil
		case model.CodeConnectionLoss: // try again: if it was created after all, that is fine
			if ctx.Err() == nil {
				continue
			}
			fallthrough
		default:
			return source.Unknown(fmt.Errorf("create %s: ZooKeeper returned %s", path, code))
		}
	}
}

// makePersistentPaths creates the paths that every broker creates at its start. Parents
// come first, and are finished before their children begin: after a broken connection,
// requests may be repeated out of order.
func makePersistentPaths(conn *zkwatch.Conn) error {
	var levels [2][]model.Op
	for _, path := range model.PersistentPaths() {
		parent := model.ParentPath(path)
		if parent == "/" {
			levels[0] = append(levels[0], model.Op{Kind: model.OpCreate, Path: path})
			continue
		}
		levels[0] = append(levels[0], model.Op{Kind: model.OpCreate, Path: parent})
		levels[1] = append(levels[1], model.Op{Kind: model.OpCreate, Path: path})
	}
	var failed []error
	for _, ops := range levels {
		r := conn.Do(&model.Call{Purpose: "create_persistent_paths", Ops: ops})
		if len(r.Ops) != len(ops) {
			return source.Unknown(fmt.Errorf("creating the paths of a cluster: ZooKeeper returned %s", r.Code))
		}
		for i := range r.Ops {
			if code := r.Ops[i].Code; code != model.CodeOK && code != model.CodeNodeExists {
				failed = append(failed, fmt.Errorf("create %s: ZooKeeper returned %s", ops[i].Path, code))
			}
		}
	}
	return errors.Join(failed...)
}
