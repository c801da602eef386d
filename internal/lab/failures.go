package lab

import (
	"fmt"
	"strings"

	"kstate/internal/lab/broker"
	"kstate/internal/zk/server"
	"kstate/model/command"
	"kstate/model/znode"
)

// injectFailure carries out the commands that break or repair something. An operator
// would not do most of these things, but they happen to real clusters.
func (l *Lab) injectFailure(c command.Command) (string, error) {
	switch c := c.(type) {
	case command.WriteZnode:
		return l.writeZnode(c)
	case command.FailLogDir:
		return l.failLogDir(c)
	case command.RepairLogDirs:
		return l.repairLogDirs(c.Broker)
	case command.CutBroker:
		return l.cut(c)
	case command.HealBroker:
		return l.heal(c.Broker)
	case command.SetBehavior:
		return l.setBehavior(c)
	case command.FillDisk:
		return l.fillDisk(c)
	case command.ExpireSession:
		return l.expireSession(c.Broker)
	case command.MoveController:
		return l.moveController()
	case command.RivalTakesOver:
		return l.rivalTakesOver()
	case command.RivalLeaves:
		return l.rivalLeaves()
	case command.ChangeSetting:
		return l.changeSetting(c)
	}
	return "", fmt.Errorf("the lab cannot do %T", c)
}

// failLogDir fails the given log directory or, by default, the broker's first working one.
func (l *Lab) failLogDir(c command.FailLogDir) (string, error) {
	b, err := l.broker(c.Broker)
	if err != nil {
		return "", err
	}

	dir := c.Dir
	for _, d := range b.Dirs() {
		if dir == "" && !d.Failed {
			dir = d.Path
		}
	}
	if dir == "" {
		return "", fmt.Errorf("broker %d has no working log directory", c.Broker)
	}

	if err := b.FailLogDir(dir); err != nil {
		return "", err
	}
	return fmt.Sprintf("log directory %s of broker %d has failed", dir, c.Broker), nil
}

func (l *Lab) repairLogDirs(id int32) (string, error) {
	b, err := l.broker(id)
	if err != nil {
		return "", err
	}

	repaired := 0
	for _, d := range b.Dirs() {
		if !d.Failed {
			continue
		}
		if err := b.RepairLogDir(d.Path); err != nil {
			return "", err
		}
		repaired++
	}

	if repaired == 0 {
		return "", fmt.Errorf("no log directory of broker %d has failed", id)
	}
	return fmt.Sprintf("disks of broker %d repaired; restart it to use them", id), nil
}

func (l *Lab) heal(id int32) (string, error) {
	return l.changeBehavior(id, "works normally again", func(x *broker.Behavior) { *x = broker.Behavior{} })
}

func (l *Lab) cut(c command.CutBroker) (string, error) {
	return l.changeBehavior(c.Broker, command.Symptom(c), func(x *broker.Behavior) {
		switch c.From {
		case command.ZooKeeperSide:
			x.ZooKeeperCut = true
		case command.ControllerSide:
			x.ControllerCut = true
		}
	})
}

func (l *Lab) setBehavior(c command.SetBehavior) (string, error) {
	return l.changeBehavior(c.Broker, command.Symptom(c), func(x *broker.Behavior) { x.Mode = c.Behavior })
}

func (l *Lab) fillDisk(c command.FillDisk) (string, error) {
	if c.Percent < 0 || c.Percent > 100 {
		return "", fmt.Errorf("a disk cannot be %d%% full", c.Percent)
	}
	return l.changeBehavior(c.Broker, command.Symptom(c), func(x *broker.Behavior) { x.DiskFilled = c.Percent })
}

// changeBehavior applies change to a broker's behavior. It returns a description that consists of
// the broker's name and the symptom.
func (l *Lab) changeBehavior(id int32, symptom string, change func(*broker.Behavior)) (string, error) {
	b, err := l.broker(id)
	if err != nil {
		return "", err
	}

	behavior := b.Behavior()
	change(&behavior)
	b.SetBehavior(behavior)
	return fmt.Sprintf("broker %d %s", id, symptom), nil
}

// behaviorOf describes what is wrong with a broker, and returns the commands that reproduce it. Both
// results are empty for a healthy broker.
func behaviorOf(id int32, x broker.Behavior) (text string, commands []command.Command) {
	var symptoms []string
	if x.ZooKeeperCut {
		symptoms = append(symptoms, "cut off from ZooKeeper")
		commands = append(commands, command.CutBroker{Broker: id, From: command.ZooKeeperSide})
	}
	if x.ControllerCut {
		symptoms = append(symptoms, "cut off from the controller")
		commands = append(commands, command.CutBroker{Broker: id, From: command.ControllerSide})
	}
	if x.Mode != "" && x.Mode != command.Well {
		symptoms = append(symptoms, string(x.Mode))
		commands = append(commands, command.SetBehavior{Broker: id, Behavior: x.Mode})
	}
	if x.DiskFilled > 0 {
		symptoms = append(symptoms, fmt.Sprintf("%d%% full", x.DiskFilled))
		commands = append(commands, command.FillDisk{Broker: id, Percent: x.DiskFilled})
	}
	return strings.Join(symptoms, ", "), commands
}

// expireSession ends a broker's session as if it had been silent for too long. A negative ID selects
// the controller's session.
func (l *Lab) expireSession(id int32) (string, error) {
	path := znode.ControllerPath
	who := "the controller"
	if id >= 0 {
		path = znode.BrokerIDPath(id)
		who = fmt.Sprintf("broker %d", id)
	}

	stat, code := l.zk.Exists(path)
	session := stat.EphemeralOwner
	if code == server.OK && session != noSession && l.zk.Expire(session) {
		return who + "'s session expired", nil
	}
	if session != noSession && l.isHosted() {
		return "", fmt.Errorf("session 0x%x of %s was not ended: on your ZooKeeper, the lab closes only its own sessions", session, who)
	}
	return "", fmt.Errorf("%s has no session: exists %s: %s", who, path, code)
}

// Expire expires a ZooKeeper session. It returns an error if the session has already ended.
func (l *Lab) Expire(session int64) error {
	if !l.zk.Expire(session) {
		return fmt.Errorf("session 0x%x has already ended", session)
	}
	return nil
}

func (l *Lab) moveController() (string, error) {
	if err := l.deleteZnode(znode.ControllerPath); err != nil {
		return "", err
	}
	return "deleted " + znode.ControllerPath + " to trigger a controller election", nil
}
