"""A model of ZStack's kvmagent for Python 2.7 and 3: its plugin loader and its asynchronous HTTP calls.

Prints its port, logs to standard error, and ends when standard input does. The environment's ZSTACK_HOST describes it.
docs/reference/zstack.md names the source that it follows.
"""
import inspect
import json
import logging
import os
import sys
import threading
import traceback
import types

if sys.version_info[0] >= 3:
    from http.server import BaseHTTPRequestHandler, HTTPServer
    from urllib.request import ProxyHandler, Request, build_opener
else:
    from BaseHTTPServer import BaseHTTPRequestHandler, HTTPServer
    from urllib2 import ProxyHandler, Request, build_opener

MYPY = False
if MYPY:
    from typing import Any, Dict, List  # noqa: F401 (used in type comments)

logger = logging.getLogger('kvmagent')


class KvmAgent(object):
    def configure(self, config=None):
        # type: (Any) -> None
        pass


class HttpServer(object):
    def __init__(self):
        # type: () -> None
        self.handlers = {}  # type: Dict[str, Any]

    def register_async_uri(self, uri, func, callback_uri=None, cmd=None):
        # type: (str, Any, Any, Any) -> None
        """`cmd` stands for the object that names the fields which the log must hide."""
        logger.debug('function[%s] registered uri: %s', func.__name__, uri)
        self.handlers[uri] = (func, cmd or ())


_server = HttpServer()


def get_http_server():
    # type: () -> Any
    return _server


def post(url, body, headers):
    # type: (str, str, Dict[str, str]) -> None
    build_opener(ProxyHandler({})).open(Request(url, body.encode('utf-8'), headers), timeout=30).close()


class Call(BaseHTTPRequestHandler):
    def do_POST(self):
        # type: () -> None
        body = self.rfile.read(int(self.headers['Content-Length']))
        status = 404 if self.path not in _server.handlers else 200 if self.headers.get('taskuuid') else 400
        self.send_response(status)
        self.end_headers()
        if status == 200:
            threading.Thread(target=self.answer, args=(str(body.decode('ascii')),)).start()

    def answer(self, body):
        # type: (str) -> None
        func, hidden = _server.handlers[self.path]
        logger.debug('async http call, body: %s', dict(json.loads(body), **dict.fromkeys(hidden, '*****')))
        headers = {'taskuuid': self.headers['taskuuid']}
        try:
            content = func({'header': self.headers, 'body': body})
            if not isinstance(content, str):  # not Python 2's unicode either
                raise TypeError('Response body must be string')
        except Exception:
            content = traceback.format_exc()
            headers['error'] = 'exception'
        logger.debug('async http call handler finished: %s', content)
        post(self.headers['callbackurl'], content, headers)


def load_plugins(reverse):
    # type: (bool) -> List[Any]
    folder = os.path.join(os.path.dirname(os.path.abspath(__file__)), 'plugins')
    plugins = []
    for name in sorted((name for name in os.listdir(folder) if name.endswith('.py')), reverse=reverse):
        module = sys.modules[name[:-3]] = types.ModuleType(name[:-3])
        module.__file__ = os.path.join(folder, name)
        with open(module.__file__) as source:
            exec(compile(source.read(), module.__file__, 'exec'), module.__dict__)
        plugins += [member() for _, member in inspect.getmembers(module, inspect.isclass)
                    if issubclass(member, KvmAgent)]
    return plugins


def main():
    # type: () -> None
    logging.basicConfig(level=logging.DEBUG)
    config = json.loads(os.environ['ZSTACK_HOST'])
    plugins = load_plugins(config['reverse'])  # ZStack's order is that of a dictionary
    for plugin in plugins:
        plugin.configure(config)
    for plugin in plugins:
        plugin.start()
    server = HTTPServer(('127.0.0.1', 0), Call)
    threading.Thread(target=server.serve_forever).start()
    sys.stdout.write('%d\n' % server.server_port)
    sys.stdout.flush()
    sys.stdin.read()
    os._exit(0)
