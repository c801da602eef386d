package lab

import (
	"errors"
	"fmt"
	"time"

	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// A rival stands for another broker that has won the controller election. It is only a ZooKeeper
// session that holds /controller, and does none of a controller's work.

// noTimeout makes the rival's session last until the lab ends it.
const noTimeout = 0

// rivalTakesOver makes a rival the controller. It uses the lowest registered broker ID, or 0 if
// there is none.
func (l *Lab) rivalTakesOver() (string, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.rivalSession != noSession {
		return "", errors.New("a rival is already the controller")
	}

	id := int32(0)
	if live := l.liveBrokers(); len(live) > 0 {
		id = live[0]
	}
	session, _ := l.zk.CreateSession(noTimeout)
	epoch, err := l.claimController(session, id)
	if err != nil {
		l.zk.Expire(session)
		return "", err
	}

	l.rivalSession = session
	return fmt.Sprintf("a rival took over as controller %d with epoch %d; it does nothing", id, epoch), nil
}

// claimController replaces /controller with a znode that session owns. Like a broker that takes over,
// it increments the controller epoch in the same transaction.
func (l *Lab) claimController(session int64, id int32) (newEpoch int32, err error) {
	data, epochStat, code := l.zk.Get(znode.ControllerEpochPath)
	if code != server.OK {
		return 0, fmt.Errorf("get %s: %s: no controller was there yet to take over from",
			znode.ControllerEpochPath, code)
	}
	epoch, err := znode.DecodeControllerEpoch(znode.ControllerEpochPath, data)
	if err != nil {
		return 0, err
	}
	newEpoch = epoch + 1

	var ops []server.Op
	if _, code := l.zk.Exists(znode.ControllerPath); code == server.OK {
		ops = append(ops, server.Delete(znode.ControllerPath, server.AnyVersion))
	}
	const formatVersion = 1
	controller := znode.EncodeController(formatVersion, id, time.Now().UnixMilli(), model.NoEpoch)
	ops = append(ops,
		server.Create(znode.ControllerPath, controller, server.Ephemeral),
		server.Set(znode.ControllerEpochPath, znode.EncodeControllerEpoch(newEpoch), epochStat.Version),
	)

	results, _ := l.zk.Multi(session, ops)
	for i, r := range results {
		if r.Code != server.OK {
			return 0, fmt.Errorf("rival: %s: %s", ops[i].Path, r.Code)
		}
	}
	return newEpoch, nil
}

func (l *Lab) rivalLeaves() (string, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.rivalSession == noSession {
		return "", errors.New("there is no rival")
	}

	l.zk.Expire(l.rivalSession)
	l.rivalSession = noSession
	return "the rival has left, and its " + znode.ControllerPath + " is gone", nil
}

// OpenRivalSession opens a ZooKeeper session for a competing controller and returns its ID. The
// RivalLeaves command ends the session.
func (l *Lab) OpenRivalSession() int64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.rivalSession, _ = l.embedded.store.CreateSession(noTimeout)
	return l.rivalSession
}
