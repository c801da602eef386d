package engine

import (
	"fmt"
	"time"

	"kstate/internal/zk/server"
	"kstate/model"
)

// This file has the operations of zk_operations.json on the controller, the brokers and the cluster ID.
// Each zkX function prepares the znodes that a case describes, calls the engine's ZooKeeper client, and
// returns the results that the case may check. See cases_zkops_test.go.

func zkSetControllerEpoch(f *fixture, given *zkGiven) (Object, error) {
	return writeEpochTwice(f, given, model.OpSet)
}

func zkCreateControllerEpoch(f *fixture, given *zkGiven) (Object, error) {
	return writeEpochTwice(f, given, model.OpCreate)
}

// writeEpochTwice sends the same write of /controller_epoch twice, and reads the epoch back.
func writeEpochTwice(f *fixture, given *zkGiven, kind model.OpKind) (Object, error) {
	if !given.znodeExists() {
		f.deleteZnode(model.ControllerEpochPath)
	}

	var codes []string
	for range 2 {
		result, err := f.performOp("write_controller_epoch", model.Op{
			Kind:    kind,
			Path:    model.ControllerEpochPath,
			Version: given.ExpectedVersion,
			Data:    model.EncodeControllerEpoch(given.NewEpoch),
		})
		if err != nil {
			return nil, err
		}
		if kind == model.OpSet {
			codes = append(codes, describeWrite(result.Code, result.Stat.Version))
		} else {
			codes = append(codes, result.Code.String())
		}
	}

	results := Object{"code": codes[0], "codes": codes}
	if f.exists(model.ControllerEpochPath) {
		epoch, _, err := f.zk.getControllerEpoch()
		if err != nil {
			return nil, err
		}
		results["value"] = epoch
	}
	return results, nil
}

func zkRegisterController(f *fixture, given *zkGiven) (Object, error) {
	f.cfg.ID = given.ControllerID
	if given.Epoch == nil {
		f.deleteZnode(model.ControllerEpochPath)
	} else {
		f.putZnodeWithVersion(model.ControllerEpochPath, model.EncodeControllerEpoch(*given.Epoch), given.EpochVersion)
	}
	if given.ControllerExists {
		f.putZnode(model.ControllerPath, ControllerZnode(given.ControllerID+1))
	}
	if given.TransactionError != "" {
		failRegistration(f, given)
	}

	epoch, version, err := f.zk.registerControllerAndIncrementControllerEpoch()
	if err != nil {
		return nil, err
	}
	id, err := f.zk.getControllerId()
	return Object{"won": true, "epoch": epoch, "epoch_version": version, "controller": id}, err
}

// failRegistration makes the transaction that registers the controller return an error. If the holder
// is "self", the transaction takes effect nonetheless, as when a retry follows a lost response.
func failRegistration(f *fixture, given *zkGiven) {
	code := mustParse(f.t, model.ParseCode, given.TransactionError)
	f.intercept = func(call *model.Call) *model.Result {
		if !call.Atomic {
			return nil
		}
		f.intercept = nil
		if given.Holder == "self" {
			f.world.Perform(call)
		}
		return &model.Result{Ops: []model.OpResult{{Code: code}, {Code: model.CodeRuntimeInconsistency}}}
	}
}

func zkDeleteController(f *fixture, given *zkGiven) (Object, error) {
	f.putZnode(model.ControllerPath, ControllerZnode(1))
	err := f.zk.deleteController(given.ExpectedVersion)
	return Object{"exists": f.exists(model.ControllerPath)}, err
}

func zkListBrokers(f *fixture, given *zkGiven) (Object, error) {
	for _, id := range given.Registered {
		f.putZnode(model.BrokerIDPath(id), BrokerZnode(model.Broker{ID: id}))
	}
	brokers, err := f.zk.getAllBrokerAndEpochsInCluster()
	return Object{"brokers": model.BrokerIDs(brokers)}, err
}

// zkRegisterBroker registers broker 1, whose znode may already belong to some session.
func zkRegisterBroker(f *fixture, given *zkGiven) (Object, error) {
	path := model.BrokerIDPath(1)
	f.cfg.Registration = BrokerZnode(model.Broker{ID: 1})
	f.zk.session = f.world.Session
	if given.znodeExists() {
		otherSession, _ := f.store.CreateSession(time.Hour)
		switch given.Owner {
		case "same session":
			f.putEphemeral(path, f.world.Session)
		case "own expired session":
			f.zk.registrationSession = otherSession
			f.putEphemeral(path, otherSession)
		case "other session":
			f.putEphemeral(path, otherSession)
		default:
			return nil, fmt.Errorf("unknown owner %q", given.Owner)
		}
	}

	before, _ := f.store.Exists(path)
	registerErr := f.zk.registerBroker()
	after, _ := f.store.Exists(path)

	// A broker's epoch is the zxid that created its znode.
	brokerEpoch := "none"
	switch {
	case !given.znodeExists() && after.Czxid != 0:
		brokerEpoch = "creation zxid"
		brokers, err := f.zk.getAllBrokerAndEpochsInCluster()
		if err != nil || len(brokers) != 1 || brokers[0].Epoch != after.Czxid {
			return nil, fmt.Errorf("got the brokers %v and error %v, want one with epoch %d", brokers, err, after.Czxid)
		}
	case before.Czxid != after.Czxid:
		brokerEpoch = "new"
	}
	return Object{"changed": before.Mzxid != after.Mzxid, "broker_epoch": brokerEpoch}, registerErr
}

// putEphemeral creates a znode that belongs to the given session.
func (f *fixture) putEphemeral(path string, session int64) {
	if err := f.store.Load([]server.Znode{{Path: path, Data: []byte("before"), Owner: session}}); err != nil {
		f.t.Fatalf("creating %s: %v", path, err)
	}
}

// zkUpdateBroker overwrites the registration of broker 1, which belongs to another session.
func zkUpdateBroker(f *fixture, given *zkGiven) (Object, error) {
	path := model.BrokerIDPath(1)
	if given.znodeExists() {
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

// zkGenerateBrokerID generates IDs as brokers do, from the data version of /brokers/seqid.
func zkGenerateBrokerID(f *fixture, given *zkGiven) (Object, error) {
	write := model.Op{Kind: model.OpSet, Path: model.BrokerSequenceIDPath, Version: model.AnyVersion}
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

// zkCreateOrGetClusterID proposes two cluster IDs in turn, and returns the one that is stored.
func zkCreateOrGetClusterID(f *fixture, given *zkGiven) (Object, error) {
	f.putZnode(model.ClusterPath, nil)
	for _, proposed := range []string{given.ProposedClusterID, "later"} {
		create := model.Op{Kind: model.OpCreate, Path: model.ClusterIDPath, Data: model.EncodeClusterID(proposed)}
		result, err := f.performOp("cluster_id", create)
		if err != nil {
			return nil, err
		}
		if result.Code != model.CodeOK && result.Code != model.CodeNodeExists {
			return nil, &keeperError{result.Code, "create"}
		}
	}

	data, _, _, err := f.zk.get("cluster_id", model.ClusterIDPath)
	if err != nil {
		return nil, err
	}
	id, err := model.DecodeClusterID(model.ClusterIDPath, data)
	return Object{"id": id}, err
}
