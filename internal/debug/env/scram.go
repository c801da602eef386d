package env

import (
	"fmt"

	"kstate/internal/kafka/security"
	"kstate/internal/kafka/wire"
	"kstate/model"
)

// scramUsers are the users in ZooKeeper with their SCRAM credentials. No error contains a
// credential.
type scramUsers struct {
	do func(*model.Call) model.Result
}

func scramPath(user string) string {
	return model.ConfigEntityPath(model.ConfigTypeUsers, sanitize(user))
}

// config reads the settings of a user and the version of the znode; nil if there is none.
func (s scramUsers) config(user string) (map[string]string, int32, error) {
	path := scramPath(user)
	z, err := model.ReadZnodes(s.do, "get_credentials", path)
	if err != nil || z[0].Missing {
		return nil, 0, err
	}
	config, err := model.DecodeConfig(path, z[0].Data)
	if err != nil {
		return nil, 0, fmt.Errorf("%s cannot be read", path) // err could contain a credential
	}
	return config, z[0].Stat.Version, nil
}

// credential finds the credential of a client that authenticates.
// Kafka: ScramCredentialUtils, CredentialProvider.
func (s scramUsers) credential(user string, m security.Mechanism) (security.ScramCredential, bool, error) {
	config, _, err := s.config(user)
	text, ok := config[string(m)]
	if err != nil || !ok {
		return security.ScramCredential{}, false, err
	}
	c, err := security.DecodeScramCredential(text)
	if err != nil {
		return c, false, fmt.Errorf("%s, %s: %w", scramPath(user), m, err)
	}
	return c, true, nil
}

// alter sets credentials of a user, deletes those that are "", and announces the change to
// the brokers. Kafka: AdminZkClient.changeConfigs.
func (s scramUsers) alter(user string, credentials map[security.Mechanism]string) (model.KafkaError, string) {
	config, version, err := s.config(user)
	if err != nil {
		return model.ErrUnknownServerError, err.Error()
	}
	write := model.Op{Kind: model.OpSet, Path: scramPath(user), Version: version}
	if config == nil {
		write.Kind, config = model.OpCreate, map[string]string{}
	}
	for m, credential := range credentials {
		_, has := config[string(m)]
		switch {
		case credential != "":
			config[string(m)] = credential
		case has:
			delete(config, string(m))
		default:
			return wire.ErrResourceNotFound, "Attempt to delete a user credential that does not exist"
		}
	}
	write.Data = model.EncodeConfig(config)
	announce := model.Op{Kind: model.OpCreate, Sequential: true, Path: model.ConfigChangePath(""),
		Data: model.EncodeConfigChange(model.ConfigTypeUsers + "/" + sanitize(user))}
	r := s.do(&model.Call{Purpose: "set_credentials", Atomic: true, Ops: []model.Op{write, announce}})
	if code := codeOf(r); code != model.CodeOK {
		return model.ErrUnknownServerError, fmt.Sprintf("write %s: ZooKeeper answered %s", write.Path, code)
	}
	return model.ErrNone, ""
}
