package drill

import (
	"cmp"
	"flag"
	"fmt"
	"io"
	"strings"

	"github.com/go-zookeeper/zk"

	"kstate/model/znode"
)

// runTool imitates one of Kafka's scripts by making its changes directly in ZooKeeper. Only a round
// on real Kafka proves that the script itself accepts the arguments.
func (c *labCluster) runTool(argv []string) error {
	script := argv[0]
	flags := flag.NewFlagSet(script, flag.ContinueOnError)
	flags.SetOutput(io.Discard)

	switch {
	case script == "kafka-configs.sh":
		return c.alterConfig(flags, argv[1:])
	case script == "zookeeper-shell.sh" && len(argv) > 3: // zookeeper-shell.sh ADDRESS COMMAND ARGS...
		return c.editZnode(flags, argv[2], argv[3:])
	}
	return fmt.Errorf("the lab can't imitate %q", argv)
}

// alterConfig imitates kafka-configs.sh --alter.
func (c *labCluster) alterConfig(flags *flag.FlagSet, args []string) error {
	flags.Bool("alter", false, "")
	flags.Bool("entity-default", false, "")
	bootstrap := flags.String("bootstrap-server", "", "")
	entityType := flags.String("entity-type", "", "")
	entityName := flags.String("entity-name", "", "")
	added := flags.String("add-config", "", "")
	deleted := flags.String("delete-config", "", "")
	if err := flags.Parse(args); err != nil {
		return err
	}

	// The real script fails if it can't reach the bootstrap server.
	if _, err := fetchMetadata(*bootstrap); err != nil {
		return err
	}

	client := zkClient{conn: c.conn}
	return client.changeConfig(*entityType, cmp.Or(*entityName, znode.DefaultEntity), func(config map[string]string) {
		for key := range strings.SplitSeq(*deleted, ",") {
			delete(config, key)
		}
		for pair := range strings.SplitSeq(*added, ",") {
			if key, value, found := strings.Cut(pair, "="); found {
				config[key] = value
			}
		}
	})
}

// editZnode imitates the create, set and delete commands of zookeeper-shell.sh.
func (c *labCluster) editZnode(flags *flag.FlagSet, command string, args []string) error {
	version := flags.Int("v", anyVersion, "")
	if err := flags.Parse(args); err != nil {
		return err
	}
	path := flags.Arg(0)
	data := []byte(flags.Arg(1))

	switch command {
	case "create":
		_, err := c.conn.Create(path, data, 0, zk.WorldACL(zk.PermAll))
		return err
	case "set":
		_, err := c.conn.Set(path, data, int32(*version))
		return err
	case "delete":
		return c.conn.Delete(path, int32(*version))
	}
	return fmt.Errorf("the lab can't imitate the command %s of zookeeper-shell.sh", command)
}
