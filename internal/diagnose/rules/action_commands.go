package rules

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/util/shell"
	"kstate/model"
)

// A Target holds the connection options to include in the commands that remedies suggest. With the
// zero Target, the operator has to fill in the cluster's address.
type Target struct {
	Flags         string // for kstate, quoted for a shell
	WhyFlags      string // for kstate why, which also reads a saved cluster; empty if they are the same
	ZooKeeper     string // the connection string, for Kafka's tools
	ZooKeeperTLS  string // their --zk-tls-config-file
	CommandConfig string // their --command-config
}

// placeholder stands for an address or a file that kstate does not know. No tool finds anything there.
const placeholder = "..."

// Blanks stand for values that a tool would take as they are. They are printed without quotes, so that a shell
// refuses the command until the operator has filled them in.
const (
	blankValue       = "<NEW_VALUE>"
	blankACL         = "<NEW_ACL>"
	blankAdminConfig = "<ADMIN_PROPERTIES>"
	BlankLogin       = "<USER:PASSWORD>"
)

// gap marks where a part of a word is a blankValue. No argument of a program can have this byte.
const gap = "\x00"

func isBlank(word string) bool {
	return word == blankValue || word == blankACL || word == blankAdminConfig || word == BlankLogin
}

// A program identifies the tool that runs a command and how the tool connects to the cluster.
type program uint8

const (
	noProgram program = iota
	kstateProgram
	configsByBroker
	configsByZooKeeper
	zookeeperShell
	consumerGroups
	transactions
)

// A command is a command line without the connection options, which come from a Target.
type command struct {
	program program
	args    []string
}

// kstate returns a command that runs kstate with the given arguments. The first parameter is split
// at spaces. The elements of args are appended unchanged, so they may contain any text.
func kstate(words string, args ...[]string) command {
	return command{kstateProgram, append(strings.Fields(words), slices.Concat(args...)...)}
}

// option returns a flag and its value as command-line arguments, or nil if value is empty.
func option(name, value string) []string {
	if value == "" {
		return nil
	}
	return []string{name, value}
}

// partitionOptions returns the --topic and --partition flags that select the given partitions,
// which must all belong to one topic.
func partitionOptions(list ...model.TopicPartition) []string {
	args := option("--topic", list[0].Topic)
	for _, tp := range list {
		args = append(args, "--partition", fmt.Sprint(tp.Partition))
	}
	return args
}

// words returns the program name and arguments, including the connection options for Kafka's tools.
// It omits kstate's own connection flags, which model.Action.CommandLine adds.
func (c command) words(to Target) []string {
	zookeeper := cmp.Or(to.ZooKeeper, placeholder)
	switch c.program {
	case kstateProgram:
		return slices.Concat([]string{"kstate"}, c.args)
	case configsByBroker:
		return slices.Concat([]string{"kafka-configs.sh"}, c.args, option("--command-config", to.CommandConfig))
	case consumerGroups:
		return slices.Concat([]string{"kafka-consumer-groups.sh"}, c.args, option("--command-config", to.CommandConfig))
	case transactions:
		if to.CommandConfig != "" { // kstate's user may not see all transactions, and the tool would agree with it
			to.CommandConfig = blankAdminConfig
		}
		return slices.Concat([]string{"kafka-transactions.sh"}, option("--command-config", to.CommandConfig), c.args)
	case configsByZooKeeper:
		return slices.Concat([]string{"kafka-configs.sh", "--zookeeper", zookeeper}, option("--zk-tls-config-file", to.ZooKeeperTLS), c.args)
	case zookeeperShell:
		return slices.Concat([]string{"zookeeper-shell.sh", zookeeper}, option("-zk-tls-config-file", to.ZooKeeperTLS), c.args)
	}
	return nil
}

func (c command) line(to Target) string {
	words := c.words(to)
	for i, word := range words {
		isPattern := c.program == kstateProgram && c.args[0] == "replay" // its words are our own, see readLogs
		if !isBlank(word) && !isPattern {
			words[i] = strings.ReplaceAll(shell.Word(word), gap, "'"+blankValue+"'")
		}
	}
	return strings.Join(words, " ")
}

// argv returns the arguments that a shell would parse from the printed command. It also reports
// whether the command is ready to run, with no values left for the operator to fill in.
func (c command) argv(to Target) (argv []string, complete bool) {
	argv = shell.Split(model.Action{Command: c.line(to)}.CommandLine(cmp.Or(to.Flags, " --zookeeper "+placeholder)))
	return argv, !c.hasBlank() && !slices.Contains(argv, placeholder) && !slices.ContainsFunc(argv, isBlank)
}

// hasBlank reports whether the command's own arguments contain a placeholder for the operator to
// fill in. It ignores the connection options, which come from a Target.
func (c command) hasBlank() bool {
	return slices.ContainsFunc(c.args, func(arg string) bool { return isBlank(arg) || strings.Contains(arg, gap) })
}

func (pl *planner) bootstrapOption() []string { return option("--bootstrap-server", pl.bootstrap()) }

// findBootstrap returns the broker address to use in suggested commands, or a placeholder if none is
// suitable. It prefers a broker that has responded, and then a PLAINTEXT listener, which needs no login.
func (pl *planner) findBootstrap() string {
	best, bestRank := placeholder, 0
	offer := func(address string, rank int) {
		if rank > bestRank {
			best, bestRank = address, rank
		}
	}
	for _, b := range pl.view.Brokers() {
		if pl.unfit(b.ID) {
			continue
		}
		if said := pl.answer(b.ID); said != nil && said.Contact == state.Answered && said.Address != "" {
			offer(said.Address, 3)
		}
		for _, e := range b.Endpoints {
			switch address := addressOf(e); {
			case e.Host == "":
			case e.Protocol == "PLAINTEXT":
				offer(address, 2)
			default:
				offer(address, 1)
			}
		}
	}
	return best
}

// unfit reports whether there is a known reason not to make the broker a leader.
func (pl *planner) unfit(id int32) bool { return pl.mayLead(id).Objection() != "" }

// seeWhy returns a plan that tells the operator to run "kstate why" on the subject s.
func seeWhy(s model.Subject) Plan {
	words := strings.TrimSpace(fmt.Sprintf("look at %s %s", s.Kind, s.Name()))
	if s.Name() == "" {
		words = "look at the " + s.Kind.String()
	}
	return planOf(action{verb: model.ActionLook, words: words, command: kstate("why", shell.Split(s.Arguments()))})
}

func seeMigration() Plan {
	return planOf(action{verb: model.ActionLook, words: "check the migration's progress and " +
		"whether you can roll it back", command: kstate("migrate status")})
}

// migrateBack returns a plan that runs kstate migrate back. The step is marked as manual because
// the operator has to know what the KRaft controllers are doing.
func migrateBack(words string, flags ...string) Plan {
	return planOf(action{verb: model.ActionOther, words: words, command: kstate("migrate back", flags)})
}
