package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/usertext"
	"github.com/quorate/quorate/internal/plugin/exit"
)

// AddEtcdUserFlags registers --etcd-user and --etcd-password-file for a command and all below it. Commands that do not connect
// to etcd ignore them. There is no flag for the password itself, because other users of the machine can read arguments.
func (s *Session) AddEtcdUserFlags(root *cobra.Command) {
	flags := root.PersistentFlags()
	flags.StringVar(&s.EtcdUser, "etcd-user", "", "EtcdUser to connect to etcd as, or another etcd user, whose password is asked for")
	flags.StringVar(&s.EtcdPasswordFile, "etcd-password-file", "", "file with the password of --etcd-user")
	_ = root.RegisterFlagCompletionFunc("etcd-user", s.CompleteWith(func(ctx context.Context, args []string) ([]string, error) {
		c, err := s.GetCluster(ctx, args)
		if err != nil {
			return nil, err
		}
		users, err := s.ListEtcdUsers(ctx, c)
		return namesOf(users, (*v1alpha1.EtcdUser).GetName), err
	}))
	root.PersistentPreRunE = func(*cobra.Command, []string) error { return s.checkUserFlags() }
}

// checkUserFlags returns a usage error for the forms of etcdctl, whose --user is NAME or NAME:PASSWORD. No error repeats a value.
func (s *Session) checkUserFlags() error {
	if f := s.flags; f != nil && *f.AuthInfoName != "" {
		if config, err := f.ToRawKubeConfigLoader().RawConfig(); err == nil && config.AuthInfos[*f.AuthInfoName] == nil {
			return exit.UsageErrorf("--user selects a user of the kubeconfig, which has none of that name. For an etcd user, write --etcd-user")
		}
	}
	switch {
	case s.EtcdUser == "" && s.EtcdPasswordFile != "":
		return exit.UsageErrorf("--etcd-password-file requires --etcd-user")
	case strings.Contains(s.EtcdUser, ":") && s.EtcdPasswordFile == "":
		return exit.UsageErrorf("--etcd-user takes no password, because other users can read arguments. Pass only the name, or add --etcd-password-file")
	}
	return nil
}

// ErrCannotPrompt is the error of ReadEtcdPassword without a file and a terminal.
var ErrCannotPrompt = errors.New("cannot prompt for the password: stdin is not a terminal. Use --etcd-password-file")

// ReadEtcdPassword returns the password of --etcd-user from --etcd-password-file, or else asks for it. The result is empty only
// without a user.
func (s *Session) ReadEtcdPassword(ctx context.Context) (string, error) {
	if s.EtcdUser == "" {
		return "", nil
	}
	var password []byte
	var err error
	if s.EtcdPasswordFile != "" {
		password, err = usertext.ReadFile(s.EtcdPasswordFile)
	} else {
		password, err = s.promptForPassword(ctx)
	}
	if err != nil {
		return "", err
	}

	password = usertext.TrimLineEnds(password)
	if len(password) == 0 { // etcd's client would not log in.
		return "", exit.UsageErrorf("the password of etcd user %s is empty", s.EtcdUser)
	}
	if err := usertext.Check(password); err != nil {
		return "", exit.UsageErrorf("%s: %v", cmp.Or(s.EtcdPasswordFile, "the password"), err)
	}
	return string(password), nil
}

func (s *Session) promptForPassword(ctx context.Context) ([]byte, error) {
	terminal, ok := s.In.(*os.File)
	if !ok || !term.IsTerminal(int(terminal.Fd())) {
		return nil, ErrCannotPrompt
	}
	fmt.Fprintf(s.ErrOut, "Password for etcd user %s: ", s.EtcdUser)
	defer fmt.Fprintln(s.ErrOut)
	state, err := term.GetState(int(terminal.Fd()))
	if err != nil {
		return nil, err
	}
	defer func() { _ = term.Restore(int(terminal.Fd()), state) }() // Otherwise echo would stay disabled after Ctrl-C.
	password, err := ReadInput(ctx, func() (string, error) {
		text, err := term.ReadPassword(int(terminal.Fd()))
		return string(text), err
	})
	return []byte(password), err
}

// ListEtcdUsers returns the EtcdUsers of a cluster.
func (s *Session) ListEtcdUsers(ctx context.Context, c *v1alpha1.EtcdCluster) ([]v1alpha1.EtcdUser, error) {
	list := &v1alpha1.EtcdUserList{}
	err := s.List(ctx, list, client.InNamespace(c.Namespace))
	return slices.DeleteFunc(list.Items, func(u v1alpha1.EtcdUser) bool { return u.Spec.ClusterName != c.Name }), err
}
