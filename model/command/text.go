package command

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/model"
)

// Text returns c as a line in the scenario language, such as "kill broker 2". Scenarios are
// the scripts that set up a situation in the lab, kstate's simulated cluster. The result is "" if
// the language has no equivalent of c.
func Text(c Command) string {
	switch c := c.(type) {
	// Brokers.
	case KillBroker:
		return fmt.Sprintf("kill broker %d", c.Broker)
	case StartBroker:
		if c.Broker < 0 {
			return "start new broker"
		}
		return fmt.Sprintf("start broker %d", c.Broker)
	case ShutDownBroker:
		return fmt.Sprintf("shut down broker %d", c.Broker)
	case RestartBroker:
		return fmt.Sprintf("restart broker %d", c.Broker)

	// Topics and partitions.
	case CreateTopic:
		return createTopicText(c)
	case AddPartitions:
		return fmt.Sprintf("grow topic %s to %d", QuoteWord(c.Topic), c.Total)
	case DeleteTopic:
		return "delete topic " + QuoteWord(c.Topic)
	case Reassign:
		partition := QuoteWord(c.TopicPartition.String())
		if c.Cancel {
			return "cancel reassignment of " + partition
		}
		return "reassign " + partition + " to " + model.JoinIDs(c.Target)
	case ForceMove:
		return "force " + c.Transition.String()
	case RunElection:
		if c.Scope.OnlyOffline {
			return "elect leaders for the offline partitions of " + scopeText(c.Scope.Subject)
		}
		return "elect " + c.Strategy.String() + " " + scopeText(c.Scope.Subject)

	// The debugger.
	case RunUntil:
		return "until " + QuoteWord(string(c.Step))
	case Pause:
		return "pause"
	case Continue:
		return "continue"
	case StepBy:
		grain := strings.ToLower(c.Grain.String())
		return "step " + strings.ReplaceAll(grain, "/", "") // scenarios spell "I/O" as "io"

	// Injected faults.
	case InjectFault:
		return "fault " + c.Fault.String()
	case ClearFault:
		return "clear faults"
	case ReleaseAnswers:
		if c.Broker == AnyBroker {
			return "release answers"
		}
		return fmt.Sprintf("release answers of broker %d", c.Broker)
	}
	return labText(c)
}

// labText is Text for the commands that simulate failures and client activity.
func labText(c Command) string {
	switch c := c.(type) {
	case WriteZnode:
		if c.Delete {
			return "delete znode " + QuoteWord(c.Path)
		}
		masked := MaskedData(c.Path, c.Data)
		return "write znode " + QuoteWord(c.Path) + " " + QuoteWord(string(masked))
	case FailLogDir:
		text := fmt.Sprintf("fail log dir of broker %d", c.Broker)
		if c.Dir != "" {
			text += " " + QuoteWord(c.Dir)
		}
		return text
	case RepairLogDirs:
		return fmt.Sprintf("repair log dirs of broker %d", c.Broker)
	case CutBroker:
		return fmt.Sprintf("cut broker %d from %s", c.Broker, c.From)
	case HealBroker:
		return fmt.Sprintf("heal broker %d", c.Broker)
	case SetBehavior:
		return fmt.Sprintf("make broker %d %s", c.Broker, c.Behavior)
	case FillDisk:
		return fmt.Sprintf("fill disk of broker %d to %d%%", c.Broker, c.Percent)
	case Produce:
		text := fmt.Sprintf("produce %d to %s", c.Records, QuoteWord(c.TopicPartition.String()))
		if c.Size != DefaultRecordSize {
			text += fmt.Sprintf(" size %d", c.Size)
		}
		return text
	case ExpireSession:
		if c.Broker < 0 {
			return "expire session of controller"
		}
		return fmt.Sprintf("expire session of broker %d", c.Broker)
	case MoveController:
		return "move controller"
	case RestartController:
		return "restart controller"
	case RivalTakesOver:
		return "rival takes over"
	case RivalLeaves:
		return "rival leaves"
	case ChangeSetting:
		return changeSettingText(c)
	}
	return ""
}

// createTopicText returns a line such as "create topic orders 6x3" or, if the replicas are given,
// "create topic orders assignment 1,2;2,3".
func createTopicText(c CreateTopic) string {
	text := "create topic " + QuoteWord(c.Topic)
	if c.Assignment == nil {
		text += fmt.Sprintf(" %dx%d", c.Partitions, c.ReplicationFactor)
	} else {
		var lists []string
		for _, replicas := range c.Assignment {
			lists = append(lists, model.JoinIDs(replicas))
		}
		text += " assignment " + strings.Join(lists, ";")
	}

	for _, name := range slices.Sorted(maps.Keys(c.Config)) {
		text += " config " + QuoteWord(name+"="+c.Config[name])
	}
	return text
}

// scopeText returns the scope of an election, such as "all" or "topic orders".
func scopeText(s model.Subject) string {
	if s.Kind == model.NoSubject {
		return "all"
	}
	return s.Kind.String() + " " + QuoteWord(s.Name())
}

func changeSettingText(c ChangeSetting) string {
	text := "set " + QuoteWord(c.Name) + " " + QuoteWord(c.Value)
	if c.Unset {
		text = "unset " + QuoteWord(c.Name)
	}
	if c.Topic != "" {
		text += " of topic " + QuoteWord(c.Topic)
	}
	return text
}

var behaviorSymptoms = map[Behavior]string{
	Well:          "works normally",
	Silent:        "is not responding to the controller",
	Refusing:      "refuses connections",
	Lagging:       "is not replicating",
	Frozen:        "is frozen",
	Misadvertised: "advertises a wrong address",
	Denying:       "denies all clients access",
}

// Symptom returns a phrase that describes c's effect on a lab broker, such as "refuses
// connections". The phrase is meant to follow the broker's name. Symptom returns "" for commands
// other than SetBehavior, CutBroker and FillDisk.
func Symptom(c Command) string {
	switch c := c.(type) {
	case SetBehavior:
		return behaviorSymptoms[c.Behavior]
	case CutBroker:
		if c.From == ZooKeeperSide {
			return "is cut off from ZooKeeper"
		}
		return "is cut off from the controller"
	case FillDisk:
		return fmt.Sprintf("has other files on %d%% of each disk", c.Percent)
	}
	return ""
}
