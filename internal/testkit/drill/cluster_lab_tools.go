package drill

import (
	"cmp"
	"flag"
	"fmt"
	"io"
	"strings"

	"github.com/go-zookeeper/zk"

	"kstate/model"
)

// runTool does in ZooKeeper what the script would bring about. Only real brokers show that it takes the arguments.
func (c *labCluster) runTool(argv []string) error {
	flags := flag.NewFlagSet(argv[0], flag.ContinueOnError)
	flags.SetOutput(io.Discard)
	switch {
	case argv[0] == "kafka-configs.sh":
		return c.alterConfig(flags, argv[1:])
	case argv[0] == "zookeeper-shell.sh" && len(argv) > 3:
		return c.editZnode(flags, argv[2], argv[3:])
	}
	return fmt.Errorf("the lab has no stand-in for %q", argv)
}

func (c *labCluster) alterConfig(flags *flag.FlagSet, args []string) error {
	flags.Bool("alter", false, "")
	flags.Bool("entity-default", false, "")
	bootstrap := flags.String("bootstrap-server", "", "")
	kind := flags.String("entity-type", "", "")
	name := flags.String("entity-name", "", "")
	added := flags.String("add-config", "", "")
	deleted := flags.String("delete-config", "", "")
	if err := flags.Parse(args); err != nil {
		return err
	}
	if _, err := fetchMetadata(*bootstrap); err != nil {
		return err
	}
	return zkClient{conn: c.conn}.changeConfig(*kind, cmp.Or(*name, model.DefaultEntity), func(settings map[string]string) {
		for key := range strings.SplitSeq(*deleted, ",") {
			delete(settings, key)
		}
		for pair := range strings.SplitSeq(*added, ",") {
			if key, value, found := strings.Cut(pair, "="); found {
				settings[key] = value
			}
		}
	})
}

func (c *labCluster) editZnode(flags *flag.FlagSet, command string, args []string) error {
	version := flags.Int("v", -1, "")
	err := flags.Parse(args)
	if err != nil {
		return err
	}
	switch path, data := flags.Arg(0), []byte(flags.Arg(1)); command {
	case "create":
		_, err = c.conn.Create(path, data, 0, zk.WorldACL(zk.PermAll))
	case "set":
		_, err = c.conn.Set(path, data, int32(*version))
	case "delete":
		err = c.conn.Delete(path, int32(*version))
	default:
		err = fmt.Errorf("the lab has no stand-in for %s in zookeeper-shell.sh", command)
	}
	return err
}
