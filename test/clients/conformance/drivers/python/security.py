"""The optional second argument of a driver: its security, as JSON. See ../README.md."""

import json
import ssl
import sys

GIVEN = json.loads(sys.argv[2]) if len(sys.argv) > 2 else {}


def security_arguments(token_provider):
    """Converts the security to the options of kafka-python. aiokafka uses the same names."""
    config = {"security_protocol": GIVEN.get("protocol", "PLAINTEXT")}
    if "authorityFile" in GIVEN:
        config["ssl_context"] = ssl.create_default_context(cafile=GIVEN["authorityFile"])
    if "keyFile" in GIVEN:
        config["ssl_context"].load_cert_chain(GIVEN["certificateFile"], GIVEN["keyFile"])
    if "mechanism" in GIVEN:
        config["sasl_mechanism"] = GIVEN["mechanism"]
        config["sasl_plain_username"] = GIVEN["username"]
        config["sasl_plain_password"] = GIVEN["password"]
        config["sasl_oauth_token_provider"] = token_provider
    return config
