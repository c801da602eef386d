package security

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"

	"kstate/internal/kafka/jaas"
	"kstate/internal/kafka/kerberos"
	"kstate/internal/util/userfile"
)

// Java holds the configuration that Kafka's tools get from the JVM rather than from a properties
// file: system properties and a JAAS file. The zero value has neither.
type Java struct {
	properties jaas.Properties
	file       string                    // the path of the JAAS file; "" if there is none
	read       func() (jaas.File, error) // reads the file on the first call
}

// NewJava returns a Java with the given system properties and JAAS file path, which may be empty.
// The file is read once, on first use.
func NewJava(properties jaas.Properties, file string) Java {
	read := func() (f jaas.File, err error) {
		text, err := userfile.ReadFile(file)
		if err == nil {
			f, err = jaas.ParseFile(text, file, properties)
		}
		if err != nil {
			return nil, fmt.Errorf("cannot read the JAAS file %s: %w", file, err)
		}
		return f, nil
	}
	return Java{properties: properties, file: file, read: sync.OnceValues(read)}
}

// sections returns the sections of the JAAS file, or nil if there is no file.
func (j Java) sections() (jaas.File, error) {
	if j.file == "" {
		return nil, nil
	}
	return j.read()
}

// findEntryInFile returns the entry for a mechanism from the first of the given sections that has any
// entries. If none there has the mechanism's login module, it returns the section's first entry, so
// that an error can name it.
func (j Java) findEntryInFile(m Mechanism, sections ...string) (e jaas.Entry, found bool, err error) {
	file, err := j.sections() // after an error, file is nil and nothing is found
	for _, section := range sections {
		entries := file[section]
		for _, entry := range entries {
			if entry.Is(loginModules[m]) {
				return entry, true, nil
			}
		}
		if len(entries) > 0 {
			return entries[0], true, nil
		}
	}
	return jaas.Entry{}, false, err
}

// kerberosLogin builds a Login from the options of a Krb5LoginModule, the system properties and
// Kerberos's environment variables.
func (j Java) kerberosLogin(e jaas.Entry) (kerberos.Login, error) {
	login := kerberos.Login{
		Principal: e.Options["principal"],
		UseKeytab: e.On("useKeyTab"),
		Keytab:    cmp.Or(jaas.Path(e.Options["keyTab"]), os.Getenv("KRB5_KTNAME")),
		UseCache:  e.On("useTicketCache"),
		Cache:     cmp.Or(e.Options["ticketCache"], os.Getenv("KRB5CCNAME")),
	}
	if !login.UseKeytab && !login.UseCache {
		return login, errors.New("kstate does not ask for a Kerberos password: set useKeyTab=true with keyTab and principal, or run kinit and set useTicketCache=true")
	}

	used := []string{"principal", "serviceName"}
	if login.UseKeytab {
		used = append(used, "keyTab")
	}
	if login.UseCache {
		used = append(used, "ticketCache")
	}
	if err := e.Check(used...); err != nil {
		return login, err
	}

	configFiles := cmp.Or(j.properties["java.security.krb5.conf"], os.Getenv("KRB5_CONFIG"))
	var err error
	if login.Config, err = kerberos.ReadConfig(configFiles); err != nil {
		return login, err
	}

	// These two properties override krb5.conf, but only together.
	realm := j.properties["java.security.krb5.realm"]
	kdcs := j.properties["java.security.krb5.kdc"]
	if realm != "" && kdcs != "" {
		login.Config.SetRealm(realm, kdcList(kdcs))
	}
	return login, nil
}

// kdcList splits a list of KDCs at colons, as Java does. A number after a colon is a port, so
// "a:88:b" becomes "a:88" and "b".
func kdcList(text string) (addresses []string) {
	for part := range strings.SplitSeq(text, ":") {
		isPort := len(addresses) > 0 && strings.Trim(part, "0123456789") == ""
		if isPort {
			addresses[len(addresses)-1] += ":" + part
		} else {
			addresses = append(addresses, part)
		}
	}
	return addresses
}
