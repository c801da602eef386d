package lab

import (
	"fmt"

	"kstate/internal/zk/server"
	"kstate/model/command"
	"kstate/model/znode"
)

// This file has the commands that edit znodes directly: any znode, or the config of a topic or broker.

// writeZnode writes like any other ZooKeeper client, without checking whether the data makes sense.
func (l *Lab) writeZnode(c command.WriteZnode) (string, error) {
	if c.Delete {
		if err := l.deleteZnode(c.Path); err != nil {
			return "", err
		}
		return "deleted " + c.Path, nil
	}

	code := l.write(server.Set(c.Path, c.Data, server.AnyVersion))
	switch code {
	case server.OK:
		return "set " + c.Path, nil
	case server.NoNode:
		if err := l.ensureZnode(c.Path, c.Data); err != nil {
			return "", err
		}
		return "created " + c.Path, nil
	}
	return "", fmt.Errorf("set %s: %s", c.Path, code)
}

// changeSetting writes a setting and announces the change, as a broker does when a client
// asks for it.
// Kafka: ZkConfigRepository, AdminZkClient.changeEntityConfig.
func (l *Lab) changeSetting(c command.ChangeSetting) (string, error) {
	entityType := znode.ConfigTypeBrokers
	entityName := znode.DefaultEntity
	if c.Topic != "" {
		if _, code := l.zk.Exists(znode.TopicPath(c.Topic)); code != server.OK {
			return "", fmt.Errorf("topic %s does not exist", c.Topic)
		}
		entityType = znode.ConfigTypeTopics
		entityName = c.Topic
	}

	path := znode.ConfigEntityPath(entityType, entityName)
	settings, err := l.readConfig(path)
	if err != nil {
		return "", err
	}
	if c.Unset {
		if _, isSet := settings[c.Name]; !isSet {
			return "", fmt.Errorf("%s does not set %s", path, c.Name)
		}
		delete(settings, c.Name)
	} else {
		settings[c.Name] = c.Value
	}
	if err := l.writeConfig(entityType, entityName, settings); err != nil {
		return "", err
	}
	return command.Text(c) + ": written to " + path + " and announced", nil
}

// writeConfig writes the config of a topic or broker, and then its notification.
func (l *Lab) writeConfig(entityType, entityName string, settings map[string]string) error {
	path := znode.ConfigEntityPath(entityType, entityName)
	if _, err := l.writeZnode(command.WriteZnode{Path: path, Data: znode.EncodeConfig(settings)}); err != nil {
		return err
	}

	notification := znode.EncodeConfigChange(entityType + "/" + entityName)
	code := l.write(server.Create(znode.ConfigChangePath(""), notification, server.Sequential))
	if code != server.OK {
		return fmt.Errorf("announce the change of %s: %s", path, code)
	}
	return nil
}

// readConfig returns the settings in a config znode, in a map that the caller may change. The map is
// empty if the znode can't be fetched.
func (l *Lab) readConfig(path string) (map[string]string, error) {
	data, _, code := l.zk.Get(path)
	if code != server.OK {
		return map[string]string{}, nil
	}

	settings, err := znode.DecodeConfig(path, data)
	if err != nil {
		return nil, err
	}
	if settings == nil {
		settings = map[string]string{}
	}
	return settings, nil
}
