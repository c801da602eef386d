package app

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/engine"
	"kstate/internal/cluster/source"
	"kstate/model"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// A znodeReader reads the znodes that control mode needs outside the engine, such as broker
// registrations and configs.
type znodeReader struct{ conn *zkwatch.Conn }

// reader returns a znodeReader on the operator's connection, which stays open after the
// controller's own connection is closed.
func (c *Control) reader() *znodeReader { return &znodeReader{c.admin.Conn} }

// get reads znodes and returns them by path. Missing ones are not in the result.
func (zr *znodeReader) get(paths ...string) (map[string]model.Znode, error) {
	znodes, err := model.ReadZnodes(zr.conn.Do, "look", paths...)
	if err != nil {
		return nil, source.Unknown(fmt.Errorf("%s: %w", zr.conn.Address(), err))
	}

	byPath := map[string]model.Znode{}
	for _, z := range znodes {
		if !z.Missing {
			byPath[z.Path] = z
		}
	}
	return byPath, nil
}

// children returns the names of a znode's children. A missing znode has none.
func (zr *znodeReader) children(path string) ([]string, error) {
	result := zr.conn.Do(&model.Call{Purpose: "look", Ops: []model.Op{{Kind: model.OpChildren, Path: path}}})
	code := result.Code
	if len(result.Ops) == 1 {
		code = result.Ops[0].Code
		if code == model.CodeOK || code == model.CodeNoNode {
			return result.Ops[0].Children, nil
		}
	}
	return nil, source.Unknown(fmt.Errorf("%s: children of %s: ZooKeeper returned %s", zr.conn.Address(), path, code))
}

// clusterID returns the cluster's ID, or "" if it has none yet.
func (zr *znodeReader) clusterID() (string, error) {
	znodes, err := zr.get(znode.ClusterIDPath)
	if err != nil {
		return "", err
	}
	data := znodes[znode.ClusterIDPath].Data
	if data == nil {
		return "", nil
	}
	return znode.DecodeClusterID(znode.ClusterIDPath, data)
}

// controllerID returns the ID in /controller. It returns engine.NoController if that znode is
// missing or invalid, and also along with an error.
func (zr *znodeReader) controllerID() (int32, error) {
	znodes, err := zr.get(znode.ControllerPath)
	if err != nil {
		return engine.NoController, err
	}
	z, ok := znodes[znode.ControllerPath]
	if !ok {
		return engine.NoController, nil
	}
	registration, err := znode.DecodeControllerRegistration(znode.ControllerPath, z.Data)
	if err != nil {
		return engine.NoController, nil
	}
	return registration.Broker, nil
}

// topics reads the znodes of all topics, sorted by name.
func (zr *znodeReader) topics() ([]model.Znode, error) {
	names, err := zr.children(znode.TopicsPath)
	if err != nil {
		return nil, err
	}
	paths := make([]string, len(names))
	for i, name := range names {
		paths[i] = znode.TopicPath(name)
	}

	znodes, err := zr.get(paths...)
	byPath := func(a, b model.Znode) int { return strings.Compare(a.Path, b.Path) }
	return slices.SortedFunc(maps.Values(znodes), byPath), err
}

// registeredBrokers returns the live brokers: first the controller, and then the others in the order
// of their registration. It omits invalid registrations, and a controller that is not a broker.
func (zr *znodeReader) registeredBrokers() ([]model.Broker, error) {
	names, err := zr.children(znode.BrokerIDsPath)
	if err != nil {
		return nil, err
	}
	paths := []string{znode.ControllerPath}
	for _, name := range names {
		paths = append(paths, znode.BrokerIDsPath+"/"+name)
	}
	znodes, err := zr.get(paths...)
	if err != nil {
		return nil, err
	}

	controller, err := znode.DecodeControllerRegistration(znode.ControllerPath, znodes[znode.ControllerPath].Data)
	hasController := err == nil
	delete(znodes, znode.ControllerPath)

	var brokers []model.Broker
	byCreation := func(a, b model.Znode) int { return cmp.Compare(a.Stat.Czxid, b.Stat.Czxid) }
	for _, z := range slices.SortedFunc(maps.Values(znodes), byCreation) {
		registration, err := znode.DecodeBroker(z.Path, z.Data)
		if err != nil {
			continue
		}
		b := registration.Broker
		b.ID = znode.ParsePath(z.Path).Broker

		isController := hasController && b.ID == controller.Broker
		if !isController {
			brokers = append(brokers, b)
		} else if !controller.Brokerless {
			brokers = slices.Insert(brokers, 0, b)
		}
	}
	return brokers, nil
}
