package engine

import (
	"fmt"
	"time"

	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// This file has the operations of testdata/scenarios/zk_operations.json on the brokers and the cluster ID.
// Each zkX function prepares the znodes that a case gives, calls the engine's ZooKeeper client (f.zk), and
// returns the results that a case may expect. Its comment shows a sample case. See cases_zkops_test.go.

// zkListBrokers lists the registered brokers.
//
//	given:  {"registered": [1, 0]}
//	expect: {"brokers": [0, 1]}
func zkListBrokers(f *fixture, c *zkCase) (Object, error) {
	var given struct{ Registered []int32 }
	c.readGiven(f.t, &given)
	for _, id := range given.Registered {
		f.putZnode(znode.BrokerIDPath(id), BrokerZnode(model.Broker{ID: id}))
	}

	brokers, err := f.zk.getAllBrokerAndEpochsInCluster()

	return Object{"brokers": model.BrokerIDs(brokers)}, err
}

// zkRegisterBroker registers broker 1, with or without an existing znode in its way.
func zkRegisterBroker(f *fixture, c *zkCase) (Object, error) {
	given := struct {
		Exists bool
		Owner  string
	}{Exists: true}
	c.readGiven(f.t, &given)
	f.cfg.Registration = BrokerZnode(model.Broker{ID: 1})
	f.zk.session = f.world.Session // the client needs its session ID to recognize a znode as its own

	if given.Exists {
		return registerOverExistingZnode(f, given.Owner)
	}
	return registerForFirstTime(f)
}

// registerForFirstTime reports whether the broker's epoch is the zxid that created its znode.
//
//	given:  {"exists": false}
//	expect: {"broker_epoch": "creation zxid"}
func registerForFirstTime(f *fixture) (Object, error) {
	if err := f.zk.registerBroker(); err != nil {
		return nil, err
	}

	brokers, err := f.zk.getAllBrokerAndEpochsInCluster()
	stat, _ := f.store.Exists(znode.BrokerIDPath(1))
	if len(brokers) != 1 {
		f.t.Errorf("got the brokers %v, want one", brokers)
		return nil, err
	}

	var epoch any = brokers[0].Epoch
	if brokers[0].Epoch == stat.Czxid {
		epoch = "creation zxid" // the cases can't know the number
	}
	return Object{"changed": f.exists(znode.BrokerIDPath(1)), "broker_epoch": epoch}, err
}

// registerOverExistingZnode reports whether the znode has "changed". The broker's epoch is "new" if the znode
// was deleted and created again.
//
//	given:  {"exists": true, "owner": "own expired session"}
//	expect: {"error": null, "broker_epoch": "new"}
func registerOverExistingZnode(f *fixture, owner string) (Object, error) {
	path := znode.BrokerIDPath(1)
	otherSession, _ := f.store.CreateSession(time.Hour)
	switch owner {
	case "same session":
		f.putEphemeral(path, f.world.Session)
	case "other session":
		f.putEphemeral(path, otherSession)
	case "own expired session":
		f.putEphemeral(path, otherSession)
		f.zk.registrationSession = otherSession // the client remembers that it registered in that session
	default:
		return nil, fmt.Errorf("unknown owner %q", owner)
	}
	before, _ := f.store.Exists(path)

	err := f.zk.registerBroker()

	after, _ := f.store.Exists(path)
	brokerEpoch := "unchanged"
	if after.Czxid != before.Czxid {
		brokerEpoch = "new"
	}
	return Object{"changed": after.Mzxid != before.Mzxid, "broker_epoch": brokerEpoch}, err
}

// putEphemeral creates a znode that belongs to the given session.
func (f *fixture) putEphemeral(path string, session int64) {
	if err := f.store.Load([]server.Znode{{Path: path, Data: []byte("before"), Owner: session}}); err != nil {
		f.t.Fatalf("creating %s: %v", path, err)
	}
}

// zkUpdateBroker overwrites the registration of broker 1, whose znode always belongs to another session here.
//
//	given:  {"exists": true}
//	expect: {"error": null, "changed": true}
func zkUpdateBroker(f *fixture, c *zkCase) (Object, error) {
	given := struct{ Exists bool }{Exists: true}
	c.readGiven(f.t, &given)
	path := znode.BrokerIDPath(1)
	if given.Exists {
		otherSession, _ := f.store.CreateSession(time.Hour)
		f.putEphemeral(path, otherSession)
	}
	before, _ := f.store.Exists(path)

	write := model.Op{Kind: model.OpSet, Path: path, Version: model.AnyVersion, Data: []byte("after")}
	err := f.zk.writeOneUnfenced("update_broker", write)

	after, _ := f.store.Exists(path)
	changedInPlace := before.Mzxid != after.Mzxid && before.Czxid == after.Czxid
	return Object{"changed": changedInPlace}, err
}

// The next two operations are a broker's job, so the engine has no function for them. They make Kafka's calls
// through the engine's client, to check that it passes on the versions and codes on which a broker relies.

// zkGenerateBrokerID generates IDs as brokers do, from the data version of /brokers/seqid. "difference" is
// the last ID minus the first.
//
//	given:  {"calls": 2}
//	expect: {"difference": 1}
func zkGenerateBrokerID(f *fixture, c *zkCase) (Object, error) {
	var given struct{ Calls int }
	c.readGiven(f.t, &given)

	write := model.Op{Kind: model.OpSet, Path: znode.BrokerSequenceIDPath, Version: model.AnyVersion}
	var ids []int32
	for range given.Calls {
		result, err := f.performOp("broker_id", write)
		if err != nil || result.Code != model.CodeOK {
			return nil, fmt.Errorf("writing %s: code %v, error %v", write.Path, result.Code, err)
		}
		ids = append(ids, result.Stat.Version)
	}

	return Object{"difference": ids[len(ids)-1] - ids[0]}, nil
}

// zkCreateOrGetClusterID proposes the given cluster ID and then another one, and reads which is stored.
//
//	given:  {"proposed": "a"}
//	expect: {"id": "a"}
func zkCreateOrGetClusterID(f *fixture, c *zkCase) (Object, error) {
	var given struct{ Proposed string }
	c.readGiven(f.t, &given)
	f.putZnode(znode.ClusterPath, nil)

	for _, proposed := range []string{given.Proposed, "later"} {
		create := model.Op{Kind: model.OpCreate, Path: znode.ClusterIDPath, Data: znode.EncodeClusterID(proposed)}
		result, err := f.performOp("cluster_id", create)
		if err != nil {
			return nil, err
		}
		if result.Code != model.CodeOK && result.Code != model.CodeNodeExists {
			return nil, &keeperError{result.Code, "create"}
		}
	}

	data, _, _, err := f.zk.get("cluster_id", znode.ClusterIDPath)
	if err != nil {
		return nil, err
	}
	id, err := znode.DecodeClusterID(znode.ClusterIDPath, data)
	return Object{"id": id}, err
}
