"""Prints the file that `pip download ARGUMENT…` chooses for each requirement. The command itself would build source archives."""
import sys

from pip._internal.cli.cmdoptions import make_target_python
from pip._internal.commands import create_command
from pip._vendor.packaging.requirements import Requirement

command = create_command("download")
options, requirements = command.parse_args(sys.argv[1:])
with command.main_context():
    finder = command._build_package_finder(options, command.get_default_session(options), make_target_python(options))
    for text in requirements:
        wanted = Requirement(text)
        best = finder.find_best_candidate(wanted.name, wanted.specifier).best_candidate
        if best is not None:
            print(f"{text}: {best.link.filename} {best.link.hash}")
